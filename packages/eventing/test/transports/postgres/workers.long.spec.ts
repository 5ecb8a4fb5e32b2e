import { fileURLToPath } from 'node:url';
import { startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { Services, textOf, writeEffect, countOf } from '../../support/services.js';

describe("Workers with broker: 'postgres'", () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL');
  });
  afterEach(() => services.close());

  const command = async (...args: readonly string[]): Promise<string> => {
    const program = startProgram(
      fileURLToPath(new URL('../../../src/cli.js', import.meta.url)),
      { DATABASE_URL: services.url },
      args,
    );
    return `${await program.exited} ${program.stdout()}${program.stderr()}`;
  };

  it('keep a new type when an old instance starts, until an operator removes it', async () => {
    const [web, old] = [services.open(), services.open().on('thing.made', writeEffect)];
    const newer = services.open().on('thing.made', writeEffect).on('thing.sold', writeEffect);
    await newer.start();
    await old.start();
    expect(await command('consumers', 'remove', 'shop', '--pattern', 'thing.sold')).to.match(/^1 An instance .* still has/);
    await Promise.all([newer.stop(), old.stop(), web.start()]);
    await services.publish(web, ['a'], 'thing.sold');
    await web.idle();
    expect(await command('consumers')).to.match(/^0 shop: .*"patterns":\["thing.made","thing.sold"\].*"instances":0,"waiting":1/);
    expect(await command('consumers', 'remove', 'shop', '--pattern', 'thing.sold')).to.match(
      /^1 Events or timers are waiting for shop: 1/,
    );
    expect(await command('consumers', 'remove', 'shop', '--pattern', 'thing.*')).to.match(/^1 shop has no pattern/);
    expect(await command('consumers', 'remove', 'shpo')).to.match(/^1 There is no consumer "shpo". Consumers: shop/);
    expect(await command('consumers', 'remove', 'shop', '--pattern', 'thing.made')).to.match(/^0 /);
    await services.publish(web, ['b']);
    await web.idle();
    expect(services.errors.all.join()).to.match(/thing.made \S+ reached no queue/);
    expect(await command('consumers', 'remove', 'shop')).to.match(/^1 Events or timers are waiting/);
    await web.pause();
    expect(await command('consumers', 'remove', 'shop', '--force')).to.match(/^0 shop is removed. Deleted events: 1/);
    expect([await countOf(services, 'jobs'), await countOf(services, 'queues'), await countOf(services, 'pauses')]).to.deep.equal(
      [0, 0, 0],
    );
  });

  it('get the later events of a subject only after one that `encode` had refused', async () => {
    let isBroken = true;
    const eventing = services.open({
      encode: (event) => {
        if (isBroken && textOf(event) === 'a1') throw new Error('not yet');
        return undefined;
      },
    });
    await eventing.on('thing.*', writeEffect).start();
    await services.publish(eventing, ['a1', 'b1', 'a2']);
    await services.effects(1);
    await until(async () => (await eventing.status()).problems.some(({ code }) => code === 'event_refused'));
    isBroken = false;
    expect(await services.effects(3)).to.deep.equal(['b1', 'a1', 'a2']);
  });
});
