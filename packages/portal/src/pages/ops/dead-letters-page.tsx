import { Anchor, Card, Checkbox, Group, Pill, Stack, Table, Text } from '@mantine/core';
import { useSelection } from '@mantine/hooks';
import type { DeadLetterGroup, DeadLetterSummaryResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Link } from 'react-router';
import { type LetterFilter, letterGroupsQuery, lettersQuery } from '../../api/operations.js';
import { PageHeader } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { SegmentedControl } from '../../components/segmented-control.js';
import { RelativeTime, StatusBadge, TextLink } from '../../components/values.js';
import { LetterActionDialog, type LetterAction, LetterButtons, RedriveJobs } from './dead-letter-actions.js';
import { Loaded, Notice, SearchField, SelectField, ServiceFilter, Subject } from './parts.js';
import { counted, letterAddress, letterReasons, namedServices, numeral, reasonBadge, serviceTitle } from './words.js';

const conditions = ['text', 'service', 'consumer', 'reason', 'type', 'subject', 'error', 'cause'] as const;
const useLetterFilter = () => useAddressFilter([...conditions, 'view']);

/** Dead letters, grouped by cause or one by one. */
export const DeadLettersPage = () => {
  const {
    filter: { view, ...filter },
  } = useLetterFilter();
  const [asked, setAsked] = useState<LetterAction>();
  const isList = view === 'letters' || (view === undefined && (filter.cause ?? filter.subject) !== undefined);
  return (
    <>
      <PageHeader title="Dead letters" below="Messages that a service could not handle. Fix the cause, then redrive them." />
      <Stack>
        <RedriveJobs />
        <Filters isList={isList} />
        {isList ? (
          <Letters key={JSON.stringify(filter)} filter={filter} onAsk={setAsked} />
        ) : (
          <Groups filter={filter} onAsk={setAsked} />
        )}
      </Stack>
      {asked && <LetterActionDialog asked={withText(asked, filter.text)} onClose={() => setAsked(undefined)} />}
    </>
  );
};

/** The click on a button also ends the typing of a search, so the button may still have had the filter from before. */
const withText = ({ action, letters }: LetterAction, text: string | undefined): LetterAction => ({
  action,
  letters: 'filter' in letters ? { filter: { ...letters.filter, text } } : letters,
});

const Filters = ({ isList }: { readonly isList: boolean }) => {
  const { filter, choose } = useLetterFilter();
  const further = (['consumer', 'type', 'subject', 'error', 'cause'] as const).filter((name) => filter[name] !== undefined);
  return (
    <Stack gap="sm" component="search">
      <Group align="flex-end" gap="sm">
        <SearchField
          label="Text in the message"
          placeholder="Any text, or an order number"
          flex="1 1 14rem"
          value={filter.text}
          onSearch={(text) => choose({ text })}
        />
        <ServiceFilter value={filter.service} onChange={(service) => choose({ service, consumer: '' })} />
        <SelectField
          label="Reason"
          data={[
            { value: '', label: 'All reasons' },
            ...[...Object.keys(letterReasons), 'unknown'].map((value) => ({ value, label: reasonBadge(value).text })),
          ]}
          value={filter.reason ?? ''}
          onChange={(value) => choose({ reason: value })}
        />
        <SegmentedControl
          aria-label="View"
          data={[
            { value: 'causes', label: 'By cause' },
            { value: 'letters', label: 'One by one' },
          ]}
          value={isList ? 'letters' : 'causes'}
          onChange={(view) => choose({ view })}
        />
      </Group>
      {further.length > 0 && (
        <Group gap="xs">
          {further.map((name) => (
            <Pill
              key={name}
              withRemoveButton
              removeButtonProps={{ 'aria-label': `Remove the filter ${name}`, 'aria-hidden': false, tabIndex: 0 }}
              onRemove={() => choose({ [name]: undefined })}
              maw="100%"
            >
              {`${name}: ${filter[name]}`}
            </Pill>
          ))}
        </Group>
      )}
    </Stack>
  );
};

const Empty = ({ filter }: { readonly filter: LetterFilter }) =>
  Object.keys(filter).length > 0 ? (
    <Notice color="gray" title="No dead letter matches">
      Change the filters, or <TextLink to="/ops/dead-letters">show all dead letters</TextLink>.
    </Notice>
  ) : (
    <Notice color="green" title="There are no dead letters">
      Services have handled all their messages.
    </Notice>
  );

interface ListProps {
  readonly filter: LetterFilter;
  readonly onAsk: (asked: LetterAction) => void;
}

const mostCauses = 100;

const Groups = ({ filter, onAsk }: ListProps) => (
  <Loaded query={useQuery(letterGroupsQuery(filter))} what="dead letters">
    {({ data }) =>
      data.length === 0 ? (
        <Empty filter={filter} />
      ) : (
        <Stack gap="sm" component="ul">
          {data.slice(0, mostCauses).map((group) => (
            <Cause
              key={JSON.stringify([group.service, group.type, group.reason, group.error])}
              group={group}
              filter={filter}
              onAsk={onAsk}
            />
          ))}
          {data.length > mostCauses && (
            <Text component="li">{`${data.length - mostCauses} more causes, with fewer dead letters. Change the filters to see them.`}</Text>
          )}
        </Stack>
      )
    }
  </Loaded>
);

const Cause = ({ group, filter, onAsk }: ListProps & { readonly group: DeadLetterGroup }) => {
  const { service, type, reason, error, count, firstFailedAt, lastFailedAt } = group;
  const own = { ...filter, consumer: service, reason, ...(type !== null && { type }), ...(error !== '' && { cause: error }) };
  return (
    <Card component="li" withBorder>
      <Group align="flex-start" justify="space-between">
        <Stack gap={6} flex="1 1 20rem" miw={0}>
          <Anchor
            component={Link}
            to={{ search: new URLSearchParams(own as Record<string, string>).toString() }}
            fw={600}
            lineClamp={3}
          >
            {group.errorWithCause ?? (error || 'No error text')}
          </Anchor>
          <Group gap="xs" fz="sm">
            <StatusBadge badge={reasonBadge(reason)} />
            <Text size="sm" c="dimmed">
              {type ?? 'Message'} in the {namedServices(service)}, first <RelativeTime value={firstFailedAt} />, last{' '}
              <RelativeTime value={lastFailedAt} />
            </Text>
          </Group>
        </Stack>
        <Text fw={700} size="xl" role="img" aria-label={counted(count, 'dead letter')}>
          {numeral(count)}
        </Text>
        <LetterButtons letters={{ filter: own }} onAsk={onAsk} />
      </Group>
    </Card>
  );
};

const Letters = ({ filter, onAsk }: ListProps) => {
  const cursor = useCursor();
  const letters = useQuery(lettersQuery(filter, cursor));
  const shown = letters.data?.data.map(({ id }) => id) ?? [];
  const [selected, selection] = useSelection({ data: shown });
  const ids = shown.filter((id) => selected.includes(id));
  return (
    <Loaded query={letters} what="dead letters">
      {({ data, nextCursor }) =>
        data.length === 0 ? (
          <>
            {cursor === undefined ? <Empty filter={filter} /> : <Notice color="gray" title="No more dead letters on this page" />}
            <Pager nextCursor={nextCursor} />
          </>
        ) : (
          <>
            <Group justify="space-between">
              <Text size="sm" c="dimmed">
                {ids.length > 0 ? `${counted(ids.length, 'dead letter')} selected` : 'Newest first'}
              </Text>
              <LetterButtons
                letters={ids.length > 0 ? { ids } : { filter }}
                which={ids.length > 0 ? String(ids.length) : 'all'}
                onAsk={onAsk}
              />
            </Group>
            <LetterTable letters={data} selected={ids} selection={selection} />
            <Pager nextCursor={nextCursor} />
          </>
        )
      }
    </Loaded>
  );
};

interface LetterTableProps {
  readonly letters: readonly DeadLetterSummaryResponse[];
  readonly selected: readonly string[];
  readonly selection: useSelection.Handlers<string>;
}

const LetterTable = ({ letters, selected, selection }: LetterTableProps) => (
  <Card withBorder padding={0}>
    <Table layout="fixed" verticalSpacing="sm" highlightOnHover>
      <Table.Thead>
        <Table.Tr>
          <Table.Th w={48}>
            <Checkbox
              aria-label="Select all dead letters of this page"
              checked={selection.isAllSelected()}
              indeterminate={selection.isSomeSelected() && !selection.isAllSelected()}
              onChange={({ currentTarget }) => selection.setSelection(currentTarget.checked ? letters.map(({ id }) => id) : [])}
            />
          </Table.Th>
          <Table.Th>Message and error</Table.Th>
          <Table.Th w={130} visibleFrom="sm">
            Service
          </Table.Th>
          <Table.Th w={130} visibleFrom="sm">
            Subject
          </Table.Th>
          <Table.Th w={130}>Failed</Table.Th>
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody>
        {letters.map(({ id, type, error, errorWithCause = error, reason, service, subject, failedAt }) => (
          <Table.Tr key={id}>
            <Table.Td>
              <Checkbox
                aria-label={`Select ${type ?? 'message'} ${id}`}
                checked={selected.includes(id)}
                onChange={() => selection.toggle(id)}
              />
            </Table.Td>
            <Table.Td>
              <Anchor component={Link} to={letterAddress(id)} fw={600} size="sm" truncate display="block">
                {type ?? 'Message'}
              </Anchor>
              <Text size="sm" c="dimmed" truncate title={errorWithCause}>
                {errorWithCause || reasonBadge(reason).text}
              </Text>
            </Table.Td>
            <Table.Td visibleFrom="sm">{serviceTitle(service)}</Table.Td>
            <Table.Td visibleFrom="sm">
              <Subject value={subject} />
            </Table.Td>
            <Table.Td>
              <RelativeTime value={failedAt} />
            </Table.Td>
          </Table.Tr>
        ))}
      </Table.Tbody>
    </Table>
  </Card>
);
