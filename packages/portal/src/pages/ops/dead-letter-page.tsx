import { Anchor, Box, Button, Stack, Table, Text, Textarea } from '@mantine/core';
import type { DeadLetterResponse } from '@ordermill/contracts/internal';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Link, useParams } from 'react-router';
import { ApiProblem, isNotFound } from '../../api/request.js';
import { discardLetter, letterQuery, redriveLetter, useOpsAction } from '../../api/operations.js';
import { CopyIcon } from '../../components/copy-button.js';
import { ConfirmDialog } from '../../components/dialog.js';
import { PageHeader, Panel } from '../../components/page.js';
import { RelativeTime, StatusBadge, TextLink } from '../../components/values.js';
import { Actions, Fact, Loaded, Notice, Payload, Subject } from './parts.js';
import { letterReasons, namedServices, numeral, reasonBadge } from './words.js';

const back = (
  <Anchor component={Link} to="/ops/dead-letters" size="sm">
    ← Dead letters
  </Anchor>
);

/** One dead letter: what failed, and the message. */
export const DeadLetterPage = () => {
  const { service, letter: uuid } = useParams();
  const letter = useQuery(letterQuery(`${service}.${uuid}`));
  if (isNotFound(letter.error))
    return (
      <>
        <PageHeader title="Dead letter" above={back} />
        <Notice color="gray" title="This dead letter no longer exists">
          It was redriven or discarded. The <TextLink to="/ops/audit">audit log</TextLink> shows by whom.
        </Notice>
      </>
    );
  return (
    <Loaded query={letter} what="details">
      {(data) => <Details key={data.id} letter={data} onGone={() => void letter.refetch()} />}
    </Loaded>
  );
};

interface LetterProps {
  readonly letter: DeadLetterResponse;
  /** Called when an action finds that the letter no longer exists. */
  readonly onGone: () => void;
}

const Details = ({ letter, onGone }: LetterProps) => {
  const { id, service, type, reason, error, stack, bodyEncoding, routingKey, headers = {} } = letter;
  const [result, setResult] = useState<string>();
  return (
    <Stack>
      <PageHeader
        title={type ?? 'Message'}
        above={back}
        aside={<StatusBadge badge={reasonBadge(reason)} />}
        below={`The ${namedServices(service)} could not handle this message.`}
        actions={result === undefined && <LetterActions letter={letter} onDone={setResult} onGone={onGone} />}
      />
      {result !== undefined && (
        <Notice color="green" role="status" title={result}>
          Go back to the <TextLink to="/ops/dead-letters">dead letters</TextLink>.
        </Notice>
      )}
      <Panel title="Error">
        <Text fw={600} style={{ overflowWrap: 'anywhere' }}>
          {letter.errorWithCause ?? (error || 'No error text')}
        </Text>
        <Text mt="xs">{letterReasons[reason]?.advice}</Text>
        {stack && (
          <Box component="details" mt="xs">
            <summary>Stack trace</summary>
            <Payload label="Stack trace">{stack}</Payload>
          </Box>
        )}
      </Panel>
      <Panel title={bodyEncoding === 'base64' ? 'Message, in Base64' : 'Message'}>
        <Payload label="Message">{messageText(letter)}</Payload>
      </Panel>
      <Panel title="Details">
        <Table withRowBorders={false} verticalSpacing={4}>
          <Table.Tbody>
            <Fact name="Subject">
              <Subject value={letter.subject} />
            </Fact>
            {routingKey !== undefined && <Fact name="Routing key">{routingKey}</Fact>}
            {Object.keys(headers).length > 0 && (
              <Fact name="Headers">
                {Object.entries(headers).map(([name, value]) => (
                  <div key={name}>{`${name}: ${JSON.stringify(value)}`}</div>
                ))}
              </Fact>
            )}
            <Fact name="Attempts">{numeral(letter.tries)}</Fact>
            <Fact name="First failed">
              <RelativeTime value={letter.firstFailedAt} />
            </Fact>
            <Fact name="Last failed">
              <RelativeTime value={letter.failedAt} />
            </Fact>
            <Fact name="Event">{letter.eventId ?? 'None'}</Fact>
            <Fact name="Dead letter">
              {id} <CopyIcon value={id} what="id" />
            </Fact>
          </Table.Tbody>
        </Table>
      </Panel>
    </Stack>
  );
};

interface LetterActionsProps extends LetterProps {
  /** Called with a sentence about what happened. */
  readonly onDone: (result: string) => void;
}

const LetterActions = ({ letter, onDone, onGone }: LetterActionsProps) => {
  const { id, service } = letter;
  const [choice, setChoice] = useState<'redrive' | 'edit' | 'discard'>();
  const [text, setText] = useState(() => messageText(letter));
  const redrive = useOpsAction((body: Parameters<typeof redriveLetter>[1], key) => redriveLetter(id, body, key));
  const discard = useOpsAction(() => discardLetter(id));
  const force = redrive.error instanceof ApiProblem && redrive.error.code === 'redrive_window_passed';
  const open = (next: typeof choice): void => {
    redrive.reset();
    setChoice(next);
  };
  const close = (): void => setChoice(undefined);
  const onError = (error: Error): void => {
    if (isNotFound(error)) onGone();
  };
  const sent = {
    onError,
    onSuccess: () => onDone(`Sent back to the ${namedServices(service)}. If it fails again, it comes back as a new dead letter.`),
  };
  const { edited, fault } = eventIn(text);
  return (
    <Actions>
      <Button variant="default" onClick={() => open('discard')}>
        Discard…
      </Button>
      <Button variant="default" onClick={() => open('edit')}>
        Edit…
      </Button>
      <Button onClick={() => open('redrive')}>Redrive…</Button>
      {choice === 'redrive' && (
        <ConfirmDialog
          title="Redrive this dead letter"
          act={force ? 'Redrive anyway' : 'Redrive'}
          failed="The dead letter was not sent"
          action={redrive}
          onAct={() => redrive.mutate({ force }, sent)}
          onClose={close}
        >
          The {namedServices(service)} handles it again, with all retries.
        </ConfirmDialog>
      )}
      {choice === 'edit' && (
        <ConfirmDialog
          title="Edit the event and redrive it"
          size="lg"
          act={force ? 'Redrive anyway' : 'Redrive edited event'}
          failed="The event was not sent"
          isPossible={edited !== undefined}
          action={redrive}
          onAct={() => redrive.mutate({ force, ...(edited && { body: edited }) }, sent)}
          onClose={close}
        >
          <Textarea
            label="Event"
            description="Change only the data. The id, source, type, subject and actor must stay the same."
            error={fault}
            rows={16}
            spellCheck={false}
            styles={{ input: { fontFamily: 'var(--mantine-font-family-monospace)' } }}
            value={text}
            onChange={({ currentTarget }) => setText(currentTarget.value)}
          />
        </ConfirmDialog>
      )}
      {choice === 'discard' && (
        <ConfirmDialog
          title="Discard this dead letter"
          act="Discard"
          failed="The dead letter was not discarded"
          isHarmful
          action={discard}
          onAct={() => discard.mutate(undefined, { onError, onSuccess: () => onDone('The dead letter was discarded.') })}
          onClose={close}
        >
          The {namedServices(service)} will never handle this message, even in a replay, unless that replay is forced.
        </ConfirmDialog>
      )}
    </Actions>
  );
};

/** JSON is indented, unless that would round a long number. */
const messageText = ({ event, body }: DeadLetterResponse): string =>
  event === null || /[:,[]\s*-?\d{16}/.test(body) ? body : JSON.stringify(event, null, 2);

const eventIn = (text: string): { readonly edited?: Record<string, unknown>; readonly fault?: string } => {
  try {
    const value: unknown = JSON.parse(text.trim()); // also removes a byte-order mark
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
    return isObject ? { edited: value as Record<string, unknown> } : { fault: 'This is not a JSON object' };
  } catch (error) {
    return { fault: `This is not JSON: ${(error as SyntaxError).message}` };
  }
};
