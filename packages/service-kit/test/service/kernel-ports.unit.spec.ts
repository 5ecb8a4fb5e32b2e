import { randomUUID } from 'node:crypto';
import type { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator } from '@ordermill/kernel';
import { expect } from 'chai';
import type { Wiring } from '../../src/index.js';
import { wireService } from '../../src/internal.js';

class UseCase {
  constructor(
    readonly clock: Clock,
    readonly ids: IdGenerator,
  ) {}
}

const answering = (answer: unknown): UseCase => {
  const wire = ({ use, value }: Wiring): void => {
    use(UseCase, Clock, IdGenerator);
    value(Clock, { now: () => answer as Date });
    value(IdGenerator, { next: () => answer as string });
  };
  return wireService({ wire }, undefined, {} as PostgresUnitOfWork, {} as EventBus)(UseCase);
};

describe("A team's adapter of a kernel port", () => {
  it('must return a time that an event can store', () => {
    expect(answering(new Date(0)).clock.now()).to.deep.equal(new Date(0));
    for (const time of [
      new Date(Number.NaN),
      new Date(Date.now() * 1_000),
      Date.now(),
      '2030-01-01',
      Promise.resolve(new Date()),
    ])
      expect(() => answering(time).clock.now()).to.throw('Clock.now must return a valid Date');
  });

  it('must return an id, which is written in lower case', () => {
    const id = randomUUID();
    const { ids } = answering(id.toUpperCase());
    expect([ids.next(), ids.next()]).to.deep.equal([id, id]);
    for (const wrong of [undefined, '', 7, Promise.resolve(id)])
      expect(() => answering(wrong).ids.next()).to.throw('IdGenerator.next must return a UUID');
  });
});
