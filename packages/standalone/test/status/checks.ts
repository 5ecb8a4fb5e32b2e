import { eventually } from '@ordermill/testbed';
import { expect } from 'chai';
import { clientOf } from '../support/client.js';
import { ordermill } from './support.js';

export interface Fault {
  readonly name: string;
  readonly begin: () => unknown;
  readonly repair: () => unknown;
  /** What `status` must say. */
  readonly cause: RegExp;
  /** Whether the gateway stays ready and accepts an order. Absent if that depends on connections that are already open. */
  readonly isOpen?: boolean;
  readonly stopsService?: true;
}

export const patiently = { pauseMs: 200 };

/** The checks of the shop at `url`, which is known only once the suite has started. */
export const checksOf = (url: () => string) => {
  let undelivered: string[] = [];

  const place = async (): Promise<string> => {
    const { id } = await clientOf(url()).place({ amount: '207.00', description: 'test' });
    undelivered.push(id);
    return id;
  };
  const expectDeliveries = async (): Promise<void> => {
    const ids = undelivered;
    undelivered = [];
    for (const id of ids) expect(await clientOf(url()).reaching(id)).to.include({ status: 'delivered' });
  };
  const expectNoProblems = async (): Promise<void> => {
    const { code, output } = await ordermill(url(), 'status');
    expect(code, output).to.equal(0);
    expect(output).to.include('No problems.');
  };

  const expectReadiness = async (isOpen: boolean): Promise<void> => {
    const answer = await fetch(`${url()}/health/ready`);
    const body = await answer.text();
    expect(answer.ok, body).to.equal(isOpen);
    expect(body).not.to.match(/127\.0\.0\.1|ECONN|ordermill_|role/);
  };

  const itNames = ({ name, begin, repair, cause, isOpen, stopsService }: Fault): void => {
    it(`names the cause, and is clean after the repair, when ${name}`, async () => {
      try {
        await begin();
        await eventually(async () => {
          const { code, output } = await ordermill(url(), 'status');
          expect(output, output).to.match(cause);
          expect(output, output).not.to.match(/discard|\(500\)|No problems/);
          if (!stopsService) expect(output, output).not.to.match(/Start (the service|an instance)/);
          expect(code).to.equal(1);
        }, patiently);
        if (isOpen !== undefined) await eventually(() => expectReadiness(isOpen), patiently);
        if (isOpen) await place();
      } finally {
        await repair();
      }
      await eventually(expectNoProblems, patiently);
      await eventually(place, patiently);
      await expectDeliveries();
    });
  };

  return { place, expectDeliveries, expectNoProblems, itNames };
};
