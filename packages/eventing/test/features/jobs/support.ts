import { until } from '@ordermill/testbed';
import type pg from 'pg';
import type { Eventing, NewExtensions } from '../../../src/index.js';
import { Services, type transports } from '../../support/services.js';

export type Shop = Eventing<pg.PoolClient>;

/** A test with a database of its own. */
export const withServices = (
  test: (services: Services) => Promise<void>,
  transport: (typeof transports)[number] = 'on PostgreSQL',
) =>
  async function (this: Mocha.Context) {
    const services = await Services.create(this, transport);
    try {
      await test(services);
    } finally {
      await services.close();
    }
  };

/** Publishes jobs whose id, subject and text are their name. By default, the tenant of `a1` is `a`. */
export const publish = (services: Services, shop: Shop, names: readonly string[], extensions?: NewExtensions) =>
  services.database.transaction((tx) =>
    shop.publish(
      tx,
      names.map((name) => ({
        type: 'thing.made',
        eventId: name,
        subject: name,
        data: { text: name },
        extensions: { tenant: name.replace(/\d+$/, ''), ...extensions },
      })),
    ),
  );

export const numbered = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, n) => `${prefix}${n}`);

/** Resolves when a statement waits for a lock. */
export const untilOneWaits = ({ pool }: Services): Promise<void> =>
  until(async () => {
    const text = `select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`;
    return (await pool.query(text)).rowCount === 1;
  });

/** Makes the first `times` inserts into a table of the library fail with a SQLSTATE. */
export const refuse = ({ pool }: Services, table: string, code: string, times: number, condition = 'true') =>
  pool.query(`
    create sequence refusals;
    create function refuse() returns trigger language plpgsql as $$
      begin
        if nextval('public.refusals') <= ${times} then raise 'refused' using errcode = '${code}'; end if;
        return new;
      end $$;
    create trigger refuse before insert on eventing.${table} for each row when (${condition}) execute function refuse()`);
