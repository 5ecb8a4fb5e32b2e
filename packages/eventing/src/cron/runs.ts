import { randomUUID } from 'node:crypto';
import { encodeEvent } from '../core/codec.js';
import type { Queryable } from '../core/database-client.js';
import { dataSchemaOf, scheduleSource } from '../core/event.js';
import type { Message, Outcome, Postponed } from '../core/ports.js';
import type { Parameter } from '../outbox/log-mark.js';
import { claimMark, isUnclaimed } from '../postgres/claim-loop.js';
import { insertLetters, letterFields, letterOf } from '../postgres/dead-letters.js';
import { hashOf, storable } from '../postgres/inbox.js';
import { after, base64Of, postponedOf } from '../postgres/stored-messages.js';
import type { Settling, Table } from '../postgres/table-queue.js';
import { planOf, type ScheduleDefinition } from './planned-times.js';
import { dueAt, isAmong, millisecondsOf } from './schedule-rows.js';

/** The claimed first run of a schedule. Changes take effect only while the row has this `claim`. */
export interface Run {
  readonly name: string;
  readonly claim: string;
  readonly message: Message;
}

interface RunsOptions {
  readonly database: Queryable;
  readonly consumer: string;
  /** The schedules that this instance declares. */
  readonly names: readonly string[];
  /** How far tests have moved the time. Patterns and events have the moved time, and rows that of the database. */
  readonly offsetMs: () => number;
  /** Called when a run has ended, because the next one may be due. */
  readonly onEnd: () => void;
  /** Called when a due run cannot be claimed. Each poll tries it again. */
  readonly onStuck: (error: unknown) => void;
  readonly onError: (error: unknown) => void;
}

interface Found extends ScheduleDefinition {
  readonly name: string;
  readonly version: string;
  readonly hasRuns: boolean;
  readonly due: number;
  readonly now: number;
}

interface Row {
  readonly name: string;
  /** Null when all due times were skipped. */
  readonly time: number | string | null;
  readonly rounds: number | string;
  readonly failed: number | string | null;
  readonly postponed: string | null;
}

const isClaimed = 'consumer = $1::text and name = $2::text and claim = $3::text::uuid';
const unclaim = 'claim = null, claimed_until = null';

/** The runs of a consumer's schedules. A run ends after its handler has committed. If that is lost, the inbox removes the repeat. */
export class Runs implements Table<Run> {
  private readonly names: string;

  constructor(private readonly options: RunsOptions) {
    this.names = JSON.stringify(options.names);
  }

  firstDue(parameter: Parameter): string {
    return `select min(${dueAt}) from eventing.schedules
            where consumer = ${parameter(this.options.consumer)}::text and ${isAmong(parameter(this.names))} and ${isUnclaimed}`;
  }

  claim(limit: number, ms: number): ReturnType<Table<Run>['claim']> {
    return this.claimDue(limit, ms).catch((error: unknown) => {
      this.options.onStuck(error);
      throw error;
    });
  }

  /** The stored definition decides, not the one of this instance. A row that changes between reading and claiming is read again. */
  private async claimDue(limit: number, ms: number): ReturnType<Table<Run>['claim']> {
    const { database, consumer } = this.options;
    const plans: object[] = [];
    let next = Infinity;
    for (const found of await this.find()) {
      if (found.due <= found.now && plans.length < limit) plans.push(...this.plan(found));
      else next = Math.min(next, found.due - found.now);
    }
    if (plans.length === 0) return { claims: [], next };
    const claim = randomUUID();
    const hasRuns = 'cardinality(schedules.runs) + cardinality(plan.runs) > 0';
    const rows = await database.query<Row & { reclaimed: number | string }>({
      text: `with ${claimMark} plan as (
               select name, plan.runs, plan.next, claim is not null as reclaimed
               from json_to_recordset($2::text::json) as plan (name text, version text, runs float8[], next float8)
               join eventing.schedules using (name)
               where consumer = $1::text and schedules.xmin::text = version for update of schedules skip locked),
             claimed as (
               update eventing.schedules
               set runs = schedules.runs || array(select to_timestamp(time / 1000) from unnest(plan.runs) time order by 1),
                 next_run = coalesce(to_timestamp(plan.next / 1000), next_run), retry_at = null,
                 claim = case when ${hasRuns} then $3::text::uuid end, claimed_until = case when ${hasRuns} then ${after('$4')} end
               from plan where consumer = $1::text and schedules.name = plan.name
               returning plan.name, ${millisecondsOf('schedules.runs[1]')} as time, rounds, ${millisecondsOf('first_failed_at')} as failed,
                 postponed, reclaimed::integer as reclaimed)
             select * from claimed`,
      values: [consumer, JSON.stringify(plans), claim, `${ms}`],
    });
    const claims = rows.flatMap((row) =>
      row.time === null ? [] : { name: row.name, claim, message: this.messageOf(row, Number(row.reclaimed) === 1) },
    );
    return { claims, next: claims.length < plans.length ? Math.min(next, 100) : next };
  }

  renew(runs: readonly Run[], ms: number): Promise<unknown> {
    return this.options.database.query({
      text: `update eventing.schedules set claimed_until = ${after('$3')} where (consumer, name) in (
               select consumer, name from eventing.schedules join json_to_recordset($2::text::json) as run (name text, claim uuid) using (name, claim)
               where consumer = $1::text order by name for update of schedules)`,
      values: [this.options.consumer, JSON.stringify(runs.map(({ name, claim }) => ({ name, claim }))), `${ms}`],
    });
  }

  async settle({ name, claim, message }: Run, outcome: Outcome, { repeat }: Settling): Promise<unknown> {
    const { database, consumer, onEnd } = this.options;
    const write = (text: string, ...values: readonly (string | null)[]): Promise<unknown> =>
      repeat(() => database.query({ text, values: [consumer, name, claim, ...values] }));
    if (outcome.type === 'release' && outcome.postponement)
      return write(
        `update eventing.schedules set ${unclaim}, postponed = $4::text, retry_at = ${after('$5')}, error = case when $5::text is null then error end
         where ${isClaimed}`,
        postponedOf(outcome.postponement),
        outcome.postponement.ms > 0 ? `${outcome.postponement.ms}` : null,
      );
    if (outcome.type === 'release') return write(`update eventing.schedules set ${unclaim} where ${isClaimed}`);
    const error = outcome.type === 'done' ? null : storable(outcome.failure.error.slice(0, 2_000));
    if (outcome.type === 'retry')
      return write(
        `update eventing.schedules set ${unclaim}, error = $4::text, retry_at = ${after('$5')},
           first_failed_at = coalesce(first_failed_at, now()) ${outcome.uncounted ? '' : ', rounds = rounds + 1, postponed = null'}
         where ${isClaimed}`,
        error,
        `${outcome.delay.ms}`,
      );
    const end = `update eventing.schedules set ${unclaim}, runs = runs[2:], rounds = 0, error = null, first_failed_at = null,
                   postponed = null, last_run = runs[1], last_ended_at = now(), last_error = $4::text
                 where ${isClaimed}`;
    if (outcome.type === 'done') return write(end, error).then(onEnd);
    const letter = `select consumer, decode($5::text, 'base64') as body, known.*
                    from ended, json_to_record($6::text::json) as known (${letterFields})`;
    const known = JSON.stringify(letterOf(message, outcome.failure));
    await write(`with ended as (${end} returning consumer) ${insertLetters(letter)}`, error, base64Of(message.body), known);
    return onEnd();
  }

  private async find(): Promise<readonly Found[]> {
    const rows = await this.options.database.query<{ found: string }>({
      text: `select json_build_object('name', name, 'version', xmin::text, 'pattern', pattern, 'timeZone', time_zone, 'missed', missed,
               'hasRuns', cardinality(runs) > 0, 'due', ${millisecondsOf(dueAt)}, 'now', floor(extract(epoch from now()) * 1000))::text as found
             from eventing.schedules where consumer = $1::text and ${isAmong('$2')} and ${isUnclaimed} and isfinite(${dueAt})
             order by ${dueAt}`,
      values: [this.options.consumer, this.names],
    });
    return rows.map(({ found }) => JSON.parse(found) as Found);
  }

  /** Returns nothing when this instance cannot read the definition, such as a zone that only a newer Node.js knows. */
  private plan(found: Found): readonly object[] {
    const { name, version, hasRuns, due, now } = found;
    if (hasRuns) return [{ name, version, runs: [] }];
    try {
      const offsetMs = this.options.offsetMs();
      const { runs, next } = planOf(found, due + offsetMs, now + offsetMs);
      return [{ name, version, runs: runs.map((time) => time - offsetMs), next: `${next - offsetMs}` }];
    } catch (cause) {
      const error = new Error(`This instance cannot plan the schedule "${name}": ${String(cause)}`, { cause });
      this.options.onStuck(error);
      this.options.onError(error);
      return [];
    }
  }

  /** Every instance makes the same event for a planned time. */
  private messageOf({ name, time, rounds, failed, postponed }: Row, redelivered: boolean): Message {
    const planned = new Date(Number(time) + this.options.offsetMs()).toISOString();
    const id = uuidOf(JSON.stringify([this.options.consumer, name, planned]));
    const body = encodeEvent({
      specversion: '1.0',
      id,
      source: scheduleSource,
      type: name,
      subject: name,
      time: planned,
      datacontenttype: 'application/json',
      dataschema: dataSchemaOf(name, 1),
      correlationid: id,
      sequence: '0',
      data: {},
    });
    return {
      body,
      envelope: { exchange: '', routingKey: name, properties: {}, kind: 'schedule' },
      failedDeliveries: Number(rounds),
      redelivered,
      postponed: postponed === null ? undefined : (JSON.parse(postponed) as Postponed),
      ...(failed !== null && { firstFailedAt: new Date(Number(failed)) }),
    };
  }
}

/** A UUID of version 8. https://www.rfc-editor.org/rfc/rfc9562#name-uuid-version-8 */
const uuidOf = (text: string): string => hashOf(text).replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5');
