import { Alert, Avatar, Button, Paper, Stack, Text, Title } from '@mantine/core';
import { useDocumentTitle } from '@mantine/hooks';
import { useEffect } from 'react';
import { Navigate, useSearchParams } from 'react-router';
import { providerSignIn, returnPath, useSession, useShopName, useSignIn } from '../api/session.js';
import { Icon, Logo } from '../components/icons.js';
import { roleName } from '../format/words.js';

export const SignInPage = () => {
  const { mode, user } = useSession();
  const [parameters] = useSearchParams();
  const returnTo = returnPath(parameters.get('returnTo'));
  const shopName = useShopName();
  useDocumentTitle(`Sign in · ${shopName}`);
  // The API reference is not part of the portal.
  const leavesPortal = user !== null && returnTo.startsWith('/docs');
  useEffect(() => {
    if (leavesPortal) window.location.replace(returnTo);
  }, [leavesPortal, returnTo]);
  if (leavesPortal) return null;
  if (user) return <Navigate replace to={returnTo} />;
  return (
    <Stack component="main" justify="center" align="center" mih="100dvh" p="md">
      <Paper withBorder shadow="md" p="xl" w="100%" maw={400}>
        <Logo name={shopName} />
        <Title order={1} size="h2" mt="lg">
          Sign in
        </Title>
        <Text c="dimmed" mb="lg">
          {mode === 'static' ? 'Choose an account.' : 'Sign in to see your orders, payments and vouchers.'}
        </Text>
        <Problem name={parameters.get('problem') ?? ''} />
        {mode === 'static' ? (
          <Accounts />
        ) : (
          <Button component="a" href={providerSignIn(returnTo)} size="md" fullWidth>
            Continue to sign in
          </Button>
        )}
      </Paper>
    </Stack>
  );
};

const problems: Readonly<Record<string, readonly [title: string, text: string]>> = {
  expired: ['Sign-in took too long', 'Please sign in again.'],
  refused: ['You were not signed in', 'The sign-in provider refused, or you did not agree. Please try again.'],
  issuer: [
    'Sign-in is not set up correctly',
    'OIDC_ISSUER differs from the issuer of the sign-in provider. The log of the shop has both.',
  ],
  unavailable: ['Sign-in is not available', 'The sign-in provider cannot be reached. Try again in a few minutes.'],
};

/** Why the last sign-in failed. The gateway adds the name of the problem to the address. */
const Problem = ({ name }: { readonly name: string }) => {
  const [title, text] = problems[name] ?? [];
  return (
    title && (
      <Alert color="red" mb="md" title={title}>
        {text}
      </Alert>
    )
  );
};

/** The accounts for development. */
const Accounts = () => {
  const { accounts } = useSession();
  const { mutate: signIn, isPending, variables, error } = useSignIn();
  return (
    <Stack gap="sm">
      {accounts.map(({ name, role }) => (
        <Button
          key={name}
          variant="default"
          h={64}
          fullWidth
          styles={{ label: { flex: 1, flexDirection: 'column', alignItems: 'flex-start', justifyContent: 'center' } }}
          leftSection={<Avatar color="indigo">{name.charAt(0).toUpperCase()}</Avatar>}
          rightSection={<Icon name="right" />}
          loading={isPending && variables === name}
          disabled={isPending}
          onClick={() => signIn(name)}
        >
          Continue as {name}
          <Text size="sm" c="dimmed">
            {roleName(role)}
          </Text>
        </Button>
      ))}
      {error && (
        <Alert color="red" title="You were not signed in">
          {error.message}
        </Alert>
      )}
      <Text size="sm" c="dimmed">
        Development mode: no password is needed.
      </Text>
    </Stack>
  );
};
