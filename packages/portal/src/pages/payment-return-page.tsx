import { Paper, Stack, Text, Title } from '@mantine/core';
import { useDocumentTitle } from '@mantine/hooks';
import type { ReactNode } from 'react';
import { useShopName } from '../api/session.js';
import { Logo } from '../components/icons.js';

/**
 * Where a customer arrives from a payment link that an admin has sent, whether they paid or not. It needs no sign-in, so it says nothing about
 * the order.
 */
export const PaymentReturnPage = (): ReactNode => {
  const shopName = useShopName();
  useDocumentTitle(shopName);
  return (
    <Stack component="main" justify="center" align="center" mih="100dvh" p="md">
      <Paper withBorder shadow="md" p="xl" w="100%" maw={400}>
        <Logo name={shopName} />
        <Title order={1} size="h2" mt="lg" mb="xs">
          You can close this page
        </Title>
        <Text>If you have paid, thank you: the shop is told automatically. If not, open your payment link again to pay.</Text>
      </Paper>
    </Stack>
  );
};
