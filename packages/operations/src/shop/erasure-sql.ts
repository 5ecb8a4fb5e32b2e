import type { ServiceDatabase } from '@ordermill/console/internal';
import { deriveErasureRules, type ErasureRule } from '@ordermill/contracts/internal';
import { groupBy } from '@ordermill/eventing/internal';
import { internalEventData as orderEvents, otherStreams } from '@ordermill/order-core/operations';
import { failureCategory, internalEventData as paymentEvents } from '@ordermill/payment-core/operations';
import type { ErasureSql, PersonalData } from '@ordermill/service-kit/internal';
import { internalEventData as voucherEvents } from '@ordermill/voucher-core/operations';

export const erasureRules = deriveErasureRules({ ...orderEvents, ...paymentEvents, ...voucherEvents });

const jsonText = String.raw`"(?:[^"\\]|\\.)*"`;

/** A regular expression cannot count braces, so this one matches objects that nest up to `depth` levels. */
const jsonObject = (depth: number): string => {
  const inner = depth > 1 ? `|${jsonObject(depth - 1)}` : '';
  return String.raw`\{(?:${jsonText}|[^{}"]${inner})*\}`;
};

/** SQL: replaces the values of fields in JSON text. `names` and `value` are patterns. */
const replaced = (json: string, names: string, value: string, by: string): string =>
  String.raw`regexp_replace(${json}, '("(?:${names})": ?)${value}', '\1${by}', 'g')`;

/** SQL: JSON text after these rules. Rules that differ only in their names share one pass over the text. */
const applyRules = (json: string, rules: readonly ErasureRule[]): string => {
  let result = json;
  const passes = groupBy(rules, ({ holds, erasedAs, unless }) => JSON.stringify([holds, erasedAs, unless]));
  for (const [first, ...others] of passes.values()) {
    if (!first) continue;
    const { holds, erasedAs, unless } = first;
    const names = [first, ...others].map(({ name }) => name).join('|');
    const erased = replaced(result, names, holds === 'object' ? jsonObject(6) : jsonText, JSON.stringify(erasedAs));
    result = unless ? `case when ${json} ~ '"${unless.field}": ?"${unless.is}"' then ${result} else ${erased} end` : erased;
  }
  return result;
};

/**
 * SQL: JSON text without the reference that an admin has typed for a payment. A provider's reference has the same field, so no mark can describe
 * this. The payment service's own records have hashes by now, which stay.
 */
const withoutReceipt = (json: string, original: string, type: string): string => {
  const start = `case when ${type} in ('payment.confirmed', 'payment.confirmation-withdrawn') and ${original} !~ '"attemptId": ?"'
    then '("received elsewhere: |"reference": ?")' else '("received elsewhere: )' end`;
  return String.raw`regexp_replace(${json}, ${start} || '(?!erased [0-9a-f]{8}")(?:[^"\\]|\\.)*"', '\1erased"', 'g')`;
};

// `actor` is an attribute of every event, outside its data.
const userIdNames = [...new Set(['actor', ...erasureRules.userIds])].join('|');

// `$5` is a pattern of the user id.
const sql: ErasureSql = {
  userId: '$1',
  pseudonym: '$2',
  orderIds: '$3',
  erased: (json, type = 'null') => {
    const text = `${json}::text`;
    const cases = Object.entries(erasureRules.byType).map(
      ([pattern, rules]) => `when ${type}::text like '${pattern}' then ${applyRules(text, rules)}`,
    );
    const erased = applyRules(`case ${cases.join(' ')} else ${text} end`, erasureRules.everywhere);
    return replaced(withoutReceipt(erased, text, `${type}::text`), userIdNames, `"' || $5 || '"`, `"' || $2 || '"`);
  },
};

const eraseLog = `update eventing.event_log set data = ${sql.erased('data', 'type')}::jsonb, metadata = ${sql.erased('metadata')}::jsonb
  where stream = any($4) or (stream is null and subject = any($3))`;

// Only CloudEvents: another format may not be text.
const eraseMessage = `envelope = ${sql.erased('envelope')},
  body = case when body like '%"specversion"%' then convert_to(${sql.erased(`convert_from(body, 'UTF8')`, 'type')}, 'UTF8') else body end`;

/** SQL: an assignment that replaces free text, such as an error, which can quote its event. */
const eraseText = (column: string): string => `${column} = case when ${column} is not null then 'erased' end`;

/** The updates of waiting work. Dead letters and refused events are missing, because they block the erasure. */
const eraseWaiting: readonly string[] = [
  `update eventing.held_events set ${eraseMessage} where subject_id in (select id from eventing.held_subjects where subject = any($3))`,
  `update eventing.held_subjects set error = 'erased' where subject = any($3) and error is not null`,
  'delete from eventing.letter_errors where subject = any($3)',
  `update eventing.jobs set ${eraseMessage}, ${eraseText('error')} where subject = any($3)`,
  `update eventing.job_results set result = ${sql.erased('result')}, extensions = ${sql.erased('extensions')}::jsonb, ${eraseText('error')}
     where subject = any($3)`,
  `update eventing.timers set data = ${sql.erased('data', 'type')}::jsonb, metadata = ${sql.erased('metadata')}::jsonb, ${eraseText('error')}
     where subject = any($3)`,
  `update eventing.sagas set state = ${sql.erased('state')}::jsonb, undo = ${sql.erased('undo')}::jsonb,
       metadata = ${sql.erased('metadata')}::jsonb, ${eraseText('reason')}
     where subject = any($3)`,
  `update eventing.saga_events set body = ${sql.erased('body', 'type')} where subject = any($3)`,
];

const newerCategories: Readonly<Record<string, readonly string[]>> = { order: otherStreams, payment: [failureCategory] };

/** The streams about these orders. The stored list of categories lacks the newer ones until an updated service has started. */
export const streamsIn = async (database: ServiceDatabase, orderIds: readonly string[]): Promise<readonly string[]> => {
  const categories = newerCategories[database.service] ?? [];
  const known = categories.flatMap((category) => orderIds.map((id) => `${category}-${id}`));
  return [...new Set([...(await database.streamsOf(orderIds)), ...known])];
};

interface Erasure {
  readonly userId: string;
  readonly pseudonym: string;
  readonly ids: readonly string[];
}

/**
 * Erases everything about these orders in one database, in one transaction. `ofCore` has the updates of the service's own tables. Waiting work and
 * events without a stream are erased whichever service they belong to, because services may share a database without the console knowing them.
 */
export const eraseIn = async (
  database: ServiceDatabase,
  { userId, pseudonym, ids }: Erasure,
  ofCore: Pick<PersonalData, 'erase' | 'beforeErase'> | undefined,
): Promise<void> => {
  const updates = [eraseLog, ...(ofCore?.erase(sql) ?? []), ...eraseWaiting];
  const pattern = JSON.stringify(userId)
    .slice(1, -1)
    .replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  const erase = {
    text: `with ${updates.map((update, index) => `update_${index} as (${update})`).join(',\n')}
           select $1::text, $2::text, $3::text[], $4::text[], $5::text`,
    values: [userId, pseudonym, ids, await streamsIn(database, ids), pattern],
  };
  const before = ofCore?.beforeErase ?? [];
  await database.transaction(async (tx) => {
    for (const text of before) await tx.query({ text });
    await tx.query(erase);
  });
};
