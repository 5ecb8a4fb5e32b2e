import { expect } from 'chai';
import { Services } from '../../support/services.js';
import { drawScenario, runScenario } from './scenarios.js';

describe('A job queue with drawn options, shared subjects, repeated ids, a slow handler, cancels and erasures', () => {
  const firstSeeds = { 'on PostgreSQL': [1, 5, 9, 13, 17, 21], 'on RabbitMQ': [25, 29] };
  for (const transport of ['on PostgreSQL', 'on RabbitMQ'] as const)
    for (const first of firstSeeds[transport])
      it(`keeps its promises with the seeds ${first} to ${first + 3}, ${transport}`, async function () {
        // The scenarios run side by side, because most of their time is spent waiting.
        const check = async (seed: number) => {
          const services = await Services.create(this, transport);
          try {
            return (await runScenario(services, drawScenario(seed))).map((promise) => `seed ${seed}: ${promise}`);
          } finally {
            await services.close();
          }
        };
        const broken = await Promise.all([first, first + 1, first + 2, first + 3].map(check));
        expect(broken.flat()).to.deep.equal([]);
      });
});
