import { Group, Paper, Title } from '@mantine/core';
import { useDocumentTitle, useMediaQuery } from '@mantine/hooks';
import { type ReactNode, useId } from 'react';
import { useShopName } from '../api/session.js';

/** Whether the screen is as narrow as a phone. */
export const useIsNarrow = (): boolean => useMediaQuery('(max-width: 47.99em)', false, { getInitialValueInEffect: false });

interface PageHeaderProps {
  readonly title: string;
  /** Shown next to the title, such as a status. */
  readonly aside?: ReactNode;
  readonly above?: ReactNode;
  readonly below?: ReactNode;
  readonly actions?: ReactNode;
}

export const PageHeader = ({ title, aside, above, below, actions }: PageHeaderProps) => {
  useDocumentTitle(`${title} · ${useShopName()}`);
  return (
    <Group component="header" justify="space-between" align="flex-end" mb="lg">
      <div>
        {above}
        <Group gap="sm">
          <Title order={1} size="h2" style={{ overflowWrap: 'anywhere' }}>
            {title}
          </Title>
          {aside}
        </Group>
        {below && (
          <Group gap="xs" mt={4} fz="sm" c="dimmed">
            {below}
          </Group>
        )}
      </div>
      {actions && <Group gap="sm">{actions}</Group>}
    </Group>
  );
};

interface PanelProps {
  readonly title: string;
  readonly aside?: ReactNode;
  readonly children: ReactNode;
}

/** A titled section of a page. */
export const Panel = ({ title, aside, children }: PanelProps) => {
  const id = useId();
  return (
    <Paper component="section" withBorder p="lg" aria-labelledby={id}>
      <Group justify="space-between" mb="sm" mih={28}>
        <Title order={2} size="h5" id={id}>
          {title}
        </Title>
        {aside}
      </Group>
      {children}
    </Paper>
  );
};
