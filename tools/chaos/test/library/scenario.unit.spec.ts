import { expect } from 'chai';
import { createRandom } from '../../src/random.js';
import { faultKinds, trialKinds } from '../../src/library/faults.js';
import { behaviourKinds, handlersFor } from '../../src/library/instance/settings.js';
import { brokerOfSeed, planScenario } from '../../src/library/scenario.js';
import { brokerPlans } from '../../src/library/transports.js';
import { changeKinds, planVersions } from '../../src/library/versions.js';

describe('scenario for the library', () => {
  it('follows from the seed', () => {
    const planOf = (seed: number) => {
      const { episodes, versions, eventsIn } = planScenario(seed, 3);
      return [episodes, versions, eventsIn(7, 1)];
    };
    expect(planOf(1)).to.deep.equal(planOf(1));
    for (const [index, part] of planOf(1).entries()) expect(part).not.to.deep.equal(planOf(2)[index]);
  });

  it('has every kind of fault, trial, change and behaviour within ten minutes', () => {
    const { episodes, versions, eventsIn } = planScenario(1, 10);
    const events = Array.from({ length: 200 }, (_, second) => eventsIn(second, 0)).flat();
    const kinds = (items: readonly { readonly kind: string }[]) => [...new Set(items.map(({ kind }) => kind))];
    expect(kinds(episodes.flatMap(({ faults }) => faults))).to.have.members(Object.keys(faultKinds));
    expect(kinds(episodes.flatMap(({ trial }) => trial ?? []))).to.have.members(Object.keys(trialKinds));
    expect(kinds(versions.flatMap(({ changes }) => changes))).to.have.members(changeKinds);
    expect(kinds(events.flatMap(({ data }) => Object.values(data.behaviours)))).to.have.members(behaviourKinds);
  });

  it('has named timers, a schedule, a rate limit, RetryAfter, pauses, sagas and renewals', () => {
    const { versions, pauses, eventsIn } = planScenario(1, 3);
    const plan = JSON.stringify([versions, pauses, Array.from({ length: 100 }, (_, second) => eventsIn(second, 0))]);
    for (const word of ['entry.due', 'runs', 'rateLimit', 'RetryAfter', 'isResumed', 'trip.requested', 'renewal'])
      expect(plan).to.include(word);
  });

  it('has every broker, and changes to RabbitMQ in any order, rolling or not', () => {
    const seeds = Array.from({ length: 30 }, (_, seed) => seed);
    const changes = seeds.map((seed) =>
      planScenario(seed, 1, { broker: 'change' })
        .moves.map(({ service, isRolling }) => (isRolling ? `${service} rolling` : service))
        .join(', '),
    );
    expect([...new Set(seeds.map(brokerOfSeed))]).to.have.members(Object.keys(brokerPlans));
    expect([...new Set(changes)]).to.have.members([
      'shop, ledger',
      'ledger, shop',
      'shop, ledger rolling',
      'ledger rolling, shop',
    ]);
  });

  it('has only deploys that the guides allow', () => {
    for (let seed = 0; seed < 10; seed += 1) {
      const versions = planVersions(createRandom(seed), 6);
      for (const [index, { consumers }] of versions.entries()) {
        expect(new Set(consumers.map(({ name }) => name)).size).to.equal(consumers.length);
        for (const before of versions[index - 1]?.consumers ?? []) {
          const after = consumers.find(({ name }) => name === before.name) ?? before;
          for (const handler of before.handlers) {
            const rankIn = ({ handlers }: typeof before) =>
              handlers.filter(({ pattern }) => pattern === handler.pattern).indexOf(handler);
            expect(rankIn(after), 'rank among equal patterns').to.be.oneOf([-1, rankIn(before)]);
            expect(handlersFor(after, handler.pattern.replace(/^\*/, 'entry')), 'a handler for each binding').not.to.be.empty;
          }
        }
      }
    }
  });
});
