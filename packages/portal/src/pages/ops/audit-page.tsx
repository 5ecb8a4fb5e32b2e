import { Card, Group, Table } from '@mantine/core';
import type { AuditEntry } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { auditQuery } from '../../api/operations.js';
import { PageHeader } from '../../components/page.js';
import { Pager, useAddressFilter, useCursor } from '../../components/pager.js';
import { dateAndTime } from '../../format/dates.js';
import { Loaded, Notice, Rows, ServiceFilter, Subject } from './parts.js';
import { serviceTitle } from './words.js';

const actions: Readonly<Record<AuditEntry['action'], string>> = {
  redrive: 'Redrove a dead letter',
  edit: 'Edited and redrove a dead letter',
  discard: 'Discarded a dead letter',
  append: 'Appended an event',
  erase: 'Erased the personal data of a user',
  pause: 'Paused a consumer',
  resume: 'Resumed a consumer',
  'run-schedule': 'Ran a schedule',
  'run-timer': 'Ran a timer',
  'cancel-timer': 'Cancelled a timer',
  'cancel-job': 'Cancelled a job',
  replay: 'Started a replay',
  'stop-replay': 'Stopped a replay',
  'fail-saga': 'Failed a saga',
  resend: 'Resent lost events',
  'accept-loss': 'Accepted a loss',
  rebuild: 'Started a rebuild',
  'cancel-rebuild': 'Cancelled a rebuild',
};

/** Who changed what. */
export const AuditPage = () => {
  const { filter, choose } = useAddressFilter(['service']);
  const cursor = useCursor();
  return (
    <>
      <PageHeader title="Audit log" below="Actions of operators, newest first." />
      <Group mb="md">
        <ServiceFilter value={filter.service} onChange={(service) => choose({ service })} />
      </Group>
      <Loaded query={useQuery(auditQuery({ ...filter, cursor }))} what="actions">
        {({ data, nextCursor }) => (
          <>
            {data.length === 0 ? <Notice color="gray" title="No operator has changed anything" /> : <Entries entries={data} />}
            <Pager nextCursor={nextCursor} />
          </>
        )}
      </Loaded>
    </>
  );
};

const Entries = ({ entries }: { readonly entries: readonly AuditEntry[] }) => (
  <Card withBorder padding={0}>
    <Rows label="Actions of operators" head={['Time', 'Operator', 'Action', 'Service', 'About']} minWidth={640}>
      {entries.map(({ id, at, actor, action, service, letterId, eventType, eventId, target, subject = null }) => (
        <Table.Tr key={id}>
          <Table.Td>{dateAndTime(at)}</Table.Td>
          <Table.Td>{actor}</Table.Td>
          <Table.Td>{action === 'discard' && letterId === '' ? 'Discarded a refused event' : actions[action]}</Table.Td>
          <Table.Td>{serviceTitle(service)}</Table.Td>
          <Table.Td title={eventId ?? undefined} style={{ overflowWrap: 'anywhere' }}>
            {target ?? eventType ?? '–'} {subject !== null && 'for '}
            <Subject value={subject} />
          </Table.Td>
        </Table.Tr>
      ))}
    </Rows>
  </Card>
);
