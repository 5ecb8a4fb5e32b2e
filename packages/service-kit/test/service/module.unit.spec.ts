import type { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { expect } from 'chai';
import type { Wiring } from '../../src/index.js';
import { wireService } from '../../src/internal.js';

abstract class Carrier {
  abstract readonly name: string;
}

class SendParcel {
  constructor(readonly carrier: Carrier) {}
}

const wired = (wire: (wiring: Wiring) => void) => wireService({ wire }, {}, {} as PostgresUnitOfWork, {} as EventBus);

describe('wireService', () => {
  it('names a missing binding before the class is used', () => {
    expect(() => wired(({ use }) => use(SendParcel, Carrier))).to.throw('SendParcel needs Carrier');
  });

  it('takes bindings in any order', () => {
    const get = wired(({ use, value }) => {
      use(SendParcel, Carrier);
      value(Carrier, { name: 'post' });
    });
    expect(get(SendParcel).carrier.name).to.equal('post');
  });
});
