import { type DeliveryResponse, journeyOperations, type JourneyResponse, journeyResponse } from '@ordermill/contracts/library';
import type { Command } from 'commander';
import { toErrorLine } from '../../error-line.js';
import type { Session } from '../client.js';
import { expectAllRead, numberOf, numberText, printResult, tableOf, timeText } from '../terminal.js';
import { actionTable, letterTable } from './dead-letters.js';
import { retryTable } from './retries.js';
import { timerTable } from './timers.js';

interface JourneyOptions {
  readonly data?: true;
}

export const addJourneyCommand = (program: Command, connect: () => Session): void => {
  program
    .command('journey')
    .argument(
      '<order>',
      'a subject such as A-1, or a correlation id; in the shop also the short number of an order, such as CBF837C7',
    )
    .summary('Show everything that happened to a subject, or in a flow.')
    .description(
      'Show everything that happened to a subject: its events with the services that handled them, its timers, retries and dead letters, and ' +
        'the actions of operators. Times in ms show how long after its creation each event was handled.',
    )
    .option('--data', 'also print the data of the events')
    .action((order: string, options: JourneyOptions) => showJourney(connect(), order, options));
};

const showJourney = async (session: Session, order: string, { data }: JourneyOptions): Promise<void> => {
  const journey = await session.client.call(journeyOperations.getJourney, journeyResponse, { params: { orderId: order } });
  printResult(session, journey, journeyLines(journey, data === true));
  expectAllRead(journey);
};

const journeyLines = (journey: JourneyResponse, withData: boolean): readonly string[] => {
  const { order, correlationId, events, timers, firedTimers = [], retries = [], deadLetters, operations } = journey;
  const isFlow = correlationId !== undefined && !order;
  const rows = events.map((event) => [
    event.time.replace('T', ' '),
    event.type,
    ...(isFlow ? [event.subject ?? null] : []),
    event.source,
    event.actor,
    event.deliveries.map(deliveryText).join(', '),
  ]);
  const [head = '', ...lines] = tableOf(['TIME', 'TYPE', ...(isFlow ? ['SUBJECT'] : []), 'SOURCE', 'ACTOR', 'HANDLED BY'], rows);
  const fired = firedTimers.map(({ firedAt, service, consumer = service, type, key }) => [
    timeText(firedAt),
    consumer,
    type,
    key,
  ]);
  const errors = operations.flatMap(({ at, letterId, eventType, error }) =>
    error === undefined ? [] : [[timeText(at), letterId, eventType, toErrorLine(error)]],
  );
  return [
    titleOf(journey),
    '',
    head,
    ...lines.flatMap((line, index) => (withData ? [line, ...dataLines(events[index])] : [line])),
    ...section('Fired timers', fired.length, tableOf(['FIRED', 'CONSUMER', 'TYPE', 'KEY'], fired)),
    ...section('Timers', timers.length, timerTable(timers)),
    ...section('Waiting retries', retries.length, retryTable(retries)),
    ...section('Dead letters', deadLetters.length, letterTable(deadLetters)),
    ...section('Actions of operators', operations.length, actionTable(operations)),
    ...section('Errors before a redrive', errors.length, tableOf(['REDRIVEN', 'DEAD LETTER', 'TYPE', 'ERROR'], errors)),
  ];
};

const titleOf = ({ orderId, order, correlationId }: JourneyResponse): string => {
  if (order) return `Order ${numberOf(orderId)}  ${orderId}  ${order.userId}  ${order.amount} ${order.currency}  ${order.status}`;
  return correlationId === undefined ? `Subject ${orderId}` : `Correlation id ${correlationId}`;
};

/** `payment 12 ms`, `payment 1,012 ms (2 tries)`, `payment dead letter (5 tries)`, `payment waiting` */
const deliveryText = ({ service, status, running, lost, latencyMs, tries }: DeliveryResponse): string => {
  if (running) return `${service} running`;
  if (lost) return `${service} lost`;
  const attempts = tries !== null && tries > 1 ? ` (${tries} tries)` : '';
  if (status === 'handled' && latencyMs !== null) return `${service} ${numberText(latencyMs)} ms${attempts}`;
  return `${service} ${status === 'dead' ? 'dead letter' : status}${attempts}`;
};

const dataLines = (event: JourneyResponse['events'][number] | undefined): readonly string[] =>
  (event?.dataOmitted ? 'The data is left out, because the journey is too large.' : JSON.stringify(event?.data, undefined, 2))
    .split('\n')
    .map((line) => `    ${line}`);

const section = (title: string, items: number, table: readonly string[]): readonly string[] =>
  items === 0 ? [] : ['', title, ...table];
