import { expect } from 'chai';
import { interruptEachStart } from '../support/interrupted-start.js';

describe("A shop's service", () => {
  // A migration has no deadline, so this is a restart.
  it('waits for its database at whichever statement of a restart the connection falls silent', async () => {
    const statements = await interruptEachStart({ fault: 'silence', concurrency: 16, layout: 'separate', isRestart: true });
    expect(statements.join()).to.include('eventing.pauses');
  });

  it('waits at each statement of a first start in a shared database, and so does an added service', async function () {
    this.timeout(900_000);
    const statements = await interruptEachStart({ fault: 'cut', concurrency: 6, layout: 'shared', isRestart: false });
    expect(statements.join()).to.include('eventing.name_owners').and.to.include('eventing.repair_positions');
  });
});
