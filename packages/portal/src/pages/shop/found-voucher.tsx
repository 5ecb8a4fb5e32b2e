import { Box, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { isNotFound, withQuery } from '../../api/request.js';
import { voucherQuery } from '../../api/shop.js';
import { Panel } from '../../components/page.js';
import { TextLink } from '../../components/values.js';
import { Loaded } from '../ops/parts.js';
import { VoucherItem } from './voucher-item.js';

/** The voucher whose code was searched for. Other text, such as a tracking number, can look like a code, so an unknown one shows nothing. */
export const FoundVoucher = ({ search = '' }: { readonly search: string | undefined }): ReactNode => {
  const code = readVoucherCode(search);
  const query = useQuery({ ...voucherQuery(code ?? ''), enabled: code !== undefined, staleTime: 0 });
  if (query.isPending || isNotFound(query.error)) return null;
  return (
    <Box mb="md">
      <Panel title="Voucher">
        <Loaded query={query} what="vouchers">
          {(voucher) => (
            <>
              <Stack component="ul">
                <VoucherItem voucher={voucher} />
              </Stack>
              {voucher.userId && (
                <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
                  It belongs to {voucher.userId}.{' '}
                  <TextLink to={withQuery('/shop/orders', { search: voucher.userId })}>All their orders</TextLink>
                </Text>
              )}
            </>
          )}
        </Loaded>
      </Panel>
    </Box>
  );
};

/** Three groups of four characters, with any spaces, dashes or quotes around them: `“7gkq m2xw94tb”` → `7GKQ-M2XW-94TB`. */
export const readVoucherCode = (typed: string): string | undefined => {
  const words = typed
    .normalize('NFKC')
    .toUpperCase()
    .replaceAll(/[\s\p{P}\p{Dash}\p{Cf}]+/gu, ' ');
  return /^([\dA-Z]{4}) ?([\dA-Z]{4}) ?([\dA-Z]{4})$/.exec(words.trim())?.slice(1).join('-');
};
