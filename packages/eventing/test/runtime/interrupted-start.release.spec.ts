import { expect } from 'chai';
import { sharedRabbitmqUrl } from '../support/rabbitmq.js';
import { interruptEachStart } from './interrupted-start.js';

describe('A start whose connection falls silent', () => {
  it('ends by itself or with stop(), and can be repeated, at each statement', async function () {
    const statements = await interruptEachStart(await sharedRabbitmqUrl(this), 'silence', 16);
    expect(statements).to.include.members(['login', 'commit']);
  });
});
