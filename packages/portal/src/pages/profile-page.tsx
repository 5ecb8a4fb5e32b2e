import '@mantine/core/styles/DataList.css';
import { Button, DataList, Group, Text, useMantineColorScheme } from '@mantine/core';
import { useSession, useSignOut, useUser } from '../api/session.js';
import { Icon } from '../components/icons.js';
import { PageHeader, Panel } from '../components/page.js';
import { SegmentedControl } from '../components/segmented-control.js';
import { roleName } from '../format/words.js';

export const ProfilePage = () => (
  <>
    <PageHeader title="Profile" />
    <Group align="flex-start" grow preventGrowOverflow={false}>
      <Account />
      <Appearance />
    </Group>
  </>
);

const Account = () => {
  const { id, name, role } = useUser();
  const { mode } = useSession();
  const { mutate: signOut, isPending } = useSignOut();
  const facts = {
    Name: name,
    User: id,
    Role: roleName(role),
    'Signed in': mode === 'static' ? 'For development, without a password' : 'With your account',
  };
  return (
    <Panel title="You">
      <DataList size="md" mb="lg">
        {Object.entries(facts).map(([label, value]) => (
          <DataList.Item key={label}>
            <DataList.ItemLabel>{label}</DataList.ItemLabel>
            <DataList.ItemValue style={{ overflowWrap: 'anywhere' }}>{value}</DataList.ItemValue>
          </DataList.Item>
        ))}
      </DataList>
      <Button variant="default" leftSection={<Icon name="signOut" />} loading={isPending} onClick={() => signOut()}>
        Sign out
      </Button>
    </Panel>
  );
};

const Appearance = () => {
  // Mantine would stop transitions with a style element, which the content security policy forbids.
  const { colorScheme, setColorScheme } = useMantineColorScheme({ keepTransitions: true });
  return (
    <Panel title="Appearance">
      <Text c="dimmed" mb="sm">
        Choose light or dark colours, or follow your system.
      </Text>
      <SegmentedControl
        aria-label="Colours"
        data={[
          { value: 'light', label: 'Light' },
          { value: 'dark', label: 'Dark' },
          { value: 'auto', label: 'System' },
        ]}
        value={colorScheme}
        onChange={setColorScheme}
      />
    </Panel>
  );
};
