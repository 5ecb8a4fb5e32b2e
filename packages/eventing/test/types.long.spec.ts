import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import ts from 'typescript';

const guide = await readFile(new URL('../../../../docs/guides/library/tenants-and-logs.md', import.meta.url), 'utf8');
const planted = '// does not compile';

/** Compiles a user's program against the built declarations. Exactly the lines with planted mistakes must fail. */
const expectMistakes = (text: string): void => {
  const name = fileURLToPath(new URL('../../program.ts', import.meta.url)).replaceAll('\\', '/');
  const options = { strict: true, skipLibCheck: true, module: ts.ModuleKind.NodeNext, lib: ['lib.es2023.d.ts'], types: ['node'] };
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => (file === name ? text : ts.sys.readFile(file));
  const program = ts.createProgram([name], options, host);
  const lines = text.split('\n');
  const errors = ts.getPreEmitDiagnostics(program, program.getSourceFile(name)).map(({ file, start = 0, messageText }) => ({
    line: lines[file?.getLineAndCharacterOfPosition(start).line ?? -1] ?? '',
    message: ts.flattenDiagnosticMessageText(messageText, '\n'),
  }));
  const unexpected = errors.filter(({ line }) => !line.endsWith(planted));
  expect(unexpected, unexpected.map(({ message }) => message).join('\n')).to.deep.equal([]);
  expect([...new Set(errors.map(({ line }) => line))]).to.have.members(lines.filter((line) => line.endsWith(planted)));
};

describe('The types of a service', () => {
  it('refuse what a strict service lacks, and keep other services open', () => {
    expectMistakes(`
      import { type CloudEvent, createEventing, type DatabaseClient, type Eventing, type EventOf, type EventSchemas } from '@ordermill/eventing';
      import type { Middleware, StrictEventing, TypesOf } from '@ordermill/eventing';
      import { z } from 'zod';
      declare const database: DatabaseClient<{ isTx: true }>, tx: { isTx: true }, text: string;
      type Is<One, Other> = [One, Other] extends [Other, One] ? true : false;
      const events = {
        'charge.made': z.object({ cents: z.number().default(0) }),
        'charge.failed': z.object({ reason: z.string() }),
        'charge.failed.twice': z.object({}),
        charge: z.object({}),
      };
      type Events = typeof events;
      const matches: [
        Is<TypesOf<Events, 'charge.*'>, 'charge.made' | 'charge.failed'>,
        Is<TypesOf<Events, 'charge.#'>, keyof Events>,
        Is<TypesOf<Events, '#.twice'>, 'charge.failed.twice'>,
        Is<TypesOf<Events, '*.failed.#'>, 'charge.failed' | 'charge.failed.twice'>,
        Is<TypesOf<Events, '*'>, 'charge'>,
        Is<TypesOf<Events, 'charge.fail*'>, never>,
        Is<EventOf<Events, 'charge.made'>['data'], { cents: number }>,
      ] = [true, true, true, true, true, true, true];

      const strict = createEventing({ service: 'a', database, events, strict: true, onError: (_, { event }) => event?.subject });
      const fits: [StrictEventing<{ isTx: true }, Events>, Eventing<{ isTx: true }, Events>] = [strict, strict];
      const subject = 's';
      const paid = { data: z.object({ cents: z.number() }), version: 2, upcasters: { 1: (old: { euros: number }) => old } };
      const versioned = createEventing({ service: 'b', database, events: { paid } });
      versioned.on('paid', ({ data }) => data.cents.toFixed()).publish(tx, { type: 'paid', subject, data: { cents: 1 } });
      versioned.on('paid', ({ data }) => data.euros); ${planted}
      versioned.publish(tx, { type: 'paid', subject, data: { euros: 1 } }); ${planted}
      strict.publish(tx, [{ type: 'charge.made', subject, data: {} }, { type: 'charge.failed', subject, data: { reason: '' } }]);
      strict.publish(tx, { type: 'charge', subject, data: {}, eventId: 'e', correlationId: 'c', extensions: { tenant: undefined } });
      strict.publish(tx, { type: 'charge.faild', subject, data: { reason: '' } }); ${planted}
      strict.publish(tx, { type: text, subject, data: {} }); ${planted}
      strict.publish(tx, [{ type: 'charge.failed', subject, data: { cents: 1 } }]); ${planted}
      strict.publish(tx, { type: 'charge', subject, data: {}, extensions: { tenant: {} } }); ${planted}
      strict.schedule(tx, { key: 'k', inMs: 1, type: 'charge.made', subject, data: { cents: 1 } });
      strict.schedule(tx, { key: 'k', inMs: 1, type: 'charge.mad', subject, data: {} }); ${planted}
      strict.schedule(tx, { key: 'k', at: new Date(), type: 'charge.made', subject, data: { cents: '1' } }); ${planted}
      strict.on('charge.*', (event) => (event.type === 'charge.made' ? event.data.cents.toFixed() : event.data.reason));
      strict.on('charge.made', (event: EventOf<Events, 'charge.made'>) => event.tenant);
      strict.on('charge.*', (event) => event.data.cents); ${planted}
      strict.on('charge.*', (event: EventOf<Events, 'charge.made'>) => event); ${planted}
      strict.on('charge.faild', () => {}); ${planted}
      strict.on('chrage.*', () => {}); ${planted}
      strict.on(text, () => {}); ${planted}
      strict.use((_, next) => next()).on('charge', () => {}).on('nothing', () => {}); ${planted}
      strict.consumer('a', { batchBy: ['tenant'] }).onBatch('*.failed', (all, tx) => tx.isTx && all.map(({ data }) => data.reason));
      strict.consumer('a').onBatch('charge.faild', () => {}); ${planted}
      strict.consumer('a').use((_, next) => next()).on('charge.faild', () => {}); ${planted}
      strict.consumer('a', { transaction: false }).on('charge.made', ({ data }, { transaction }) => transaction(() => data.cents));
      strict.consumer('a', { transaction: false }).on('charge.faild', () => {}); ${planted}

      const open = createEventing({ service: 'a', database, events, extensions: () => ({ tenant: text }) });
      open.publish(tx, { type: 'anything', subject, data: {} });
      open.on(text, (event) => [event.data.anything, event.tenant]).on('charge.made', (event: CloudEvent<{ cents: number }>) => event);
      open.on('charge.made', (event) => event.tenant.length); ${planted}
      const generic = <Tx, Any extends EventSchemas>(service: Eventing<Tx, Any>) => service.on('anything', () => {});
      const middleware: Middleware<{ isTx: true }> = ({ events: [event], onTransaction }, next) => {
        onTransaction((tx) => tx.isTx && event.tenant);
        return next();
      };
      open.use(middleware).use(({ tx }) => tx.isTx); ${planted}
      createEventing({ service: 'a', database, extensions: async () => ({ tenant: text }) }); ${planted}
      createEventing({ service: 'a', database, onError: (_, { event }) => event?.data }); ${planted}`);
  });

  it('check the extensions that a program declares, as the guide says', () => {
    expectMistakes(`${/^```ts\n([^]*?)^```$/m.exec(guide)?.[1]}
      declare const tx: pg.PoolClient;
      const event = { type: 'charge.failed', subject: 's', data: { reason: '' } } as const;
      eventing.publish(tx, { ...event, extensions: { tenant: 'acme' } });
      eventing.publish(tx, { ...event, extensions: { tenant: 1 } }); ${planted}
      eventing.publish(tx, { ...event, extensions: { tennant: 'acme' } }); ${planted}
      eventing.use(({ events: [{ tenant = '' }] }, next) => tenant.length > 0 && next());
      eventing.on('charge.failed', (event) => event.tenant.length); ${planted}`);
  });
});
