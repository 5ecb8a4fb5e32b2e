import { Group, Stack } from '@mantine/core';
import { type ReactNode, useEffect, useRef } from 'react';
import { useLocation } from 'react-router';
import { SectionTab } from './parts.js';

export interface Tab {
  readonly path: string;
  readonly text: string;
  /** The pages of a group share one tab of this name, which leads to the first of them. */
  readonly group?: string;
}

/** The tabs of the console. If the current page is in a group, a second row has the pages of that group. */
export const Navigation = ({ tabs }: { readonly tabs: readonly Tab[] }): ReactNode => {
  const currentPath = useLocation().pathname.split('/')[2] ?? '';
  const currentGroup = tabs.find(({ path }) => path === currentPath)?.group;
  const firstRow = tabs.filter((tab) => tab.group === undefined || tab === tabs.find(({ group }) => group === tab.group));
  const nav = useRef<HTMLDivElement>(null);
  useEffect(() => {
    nav.current?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
  }, [currentPath, tabs.length]);
  return (
    <Stack component="nav" ref={nav} aria-label="Pages for operators" gap={6} mb="lg">
      <Group gap={2} wrap="nowrap" style={{ overflowX: 'auto' }}>
        {firstRow.map(({ path, text, group }) => (
          <SectionTab
            key={path}
            section="ops"
            path={path}
            {...(group !== undefined && { isCurrentGroup: group === currentGroup })}
          >
            {group ?? text}
          </SectionTab>
        ))}
      </Group>
      {currentGroup !== undefined && (
        <Group
          gap={2}
          pt={6}
          role="group"
          aria-label={currentGroup}
          style={{ borderTop: '1px solid var(--mantine-color-default-border)' }}
        >
          {tabs
            .filter(({ group }) => group === currentGroup)
            .map(({ path, text }) => (
              <SectionTab key={path} section="ops" path={path}>
                {text}
              </SectionTab>
            ))}
        </Group>
      )}
    </Stack>
  );
};
