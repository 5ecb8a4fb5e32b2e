import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { PermanentError } from '../../src/index.js';
import { withServices } from '../features/jobs/support.js';
import { countOf, subjects, textOf, writeEffect } from '../support/services.js';

type Send = (...args: unknown[]) => unknown;
type Config = string | { readonly text: string; readonly values?: unknown };
type Wrapper = (send: Send, config: Config, values: unknown, call: number) => unknown;

const commented = (config: Config): Config =>
  typeof config === 'string' ? `/* traced */ ${config}` : { ...config, text: `/* traced */ ${config.text}` };

const wrappers: Readonly<Record<string, Wrapper>> = {
  'copies each query to add a comment': (send, config, values) => send(commented(config), values),
  'copies only some queries': (send, config, values, call) => send(call % 7 === 0 ? commented(config) : config, values),
  'passes on only the text and the values': (send, config, values) =>
    typeof config === 'string' ? send(config, values) : send(config.text, config.values),
  'expects a text': (send, config, values) => send((config as string).trim(), values),
  'is asynchronous': async (send, config, values) => await send(config, values),
};

/** Wraps the method of the class, as tracers do. */
const clientWith = (wrapper: Wrapper): typeof pg.Client => {
  class Wrapped extends pg.Client {}
  const original = Reflect.get(pg.Client.prototype, 'query') as Send;
  let calls = 0;
  function query(this: pg.Client, config: Config, values: unknown): unknown {
    calls += 1;
    return wrapper(original.bind(this), config, values, calls);
  }
  Object.assign(Wrapped.prototype, { query });
  return Wrapped;
};

describe('fromPg', () => {
  for (const [name, wrapper] of Object.entries(wrappers))
    it(
      `commits and rolls back beside a wrapper of pg that ${name}`,
      withServices(async (services) => {
        // Each connection is used once, so that every kind of statement is the first to meet the wrapper.
        const pool = new pg.Pool({ connectionString: services.url, Client: clientWith(wrapper), maxUses: 1 });
        const database = fromPg(pool);
        const shop = services.open({ database }).on('thing.made', async (event, tx) => {
          await writeEffect(event, tx);
          if (textOf(event) === 'bad') throw new PermanentError('no');
        });
        await shop.start();
        const events = [...subjects(7), 'bad'].map((text) => ({ type: 'thing.made', subject: text, data: { text } }));
        await database.transaction((tx) => shop.publish(tx, events));
        expect(await services.deadLetters('shop', 1)).to.deep.equal(['bad rejected']);
        expect(await services.effects(7)).to.have.members(subjects(7));
        expect(await countOf(services, 'inbox')).to.equal(7);
        await shop.stop();
        await pool.end();
        expect(services.errors.all).to.have.length(1);
      }),
    );
});
