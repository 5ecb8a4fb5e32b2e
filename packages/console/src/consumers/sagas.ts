import type { Page, SagaCount, SagaResponse, SagaSummary } from '@ordermill/contracts/library';
import { InvalidValue } from '@ordermill/eventing';
import { countSagas, listSagas, readSaga, requestSagaFailure } from '@ordermill/eventing/internal';
import { DomainError, invalidField } from '@ordermill/kernel';
import { changeAndRecord } from '../database/audit-log.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { findByName } from '../database/services.js';
import { serviceOf } from '../dead-letters/dead-letters.js';

export const readSagaCounts = (database: ServiceDatabase): Promise<readonly SagaCount[]> =>
  countSagas(database, database.service);

interface Filter {
  readonly step?: string | undefined;
  readonly olderThanMs?: number | undefined;
  readonly limit: number;
  readonly cursor?: string | undefined;
}

/** Reads sagas, and asks their service to fail one. */
export class Sagas {
  constructor(private readonly databases: readonly ServiceDatabase[]) {}

  /** Lists the running sagas, or all sagas in the step that the filter names. */
  async list(name: string, filter: Filter): Promise<Page<SagaSummary>> {
    const { database, consumer } = await this.findConsumer(name);
    return listSagas(database, { ...filter, consumer, onlyRunning: filter.step === undefined }).catch((error: unknown) => {
      // The API has checked the rest of the filter.
      if (error instanceof InvalidValue) throw invalidField('cursor', 'must be the nextCursor of a page of this list');
      throw error;
    });
  }

  async find(name: string, subject: string): Promise<SagaResponse> {
    const { database, consumer } = await this.findConsumer(name);
    return findSaga(database, consumer, subject);
  }

  /** The request and its entry in the audit log commit together. Throws `saga_not_running` before the start and after the end. */
  async fail(name: string, subject: string, reason: string | undefined, actor: string): Promise<void> {
    const { database, consumer } = await this.findConsumer(name);
    const { startedAt, isFailRequested } = await findSaga(database, consumer, subject);
    if (isFailRequested) return;
    const entry = { actor, action: 'fail-saga', target: `${subject} of ${consumer}` } as const;
    const isRequested = await changeAndRecord(database, entry, (tx) =>
      requestSagaFailure(tx, consumer, subject, reason ?? 'failed by an operator'),
    );
    if (isRequested) return;
    const detail = startedAt === null ? 'This saga has not started. Its events expire by themselves.' : 'This saga has ended.';
    throw new DomainError('conflict', 'saga_not_running', detail);
  }

  /** Looks among the consumers and among the stored sagas, because a new consumer has no sagas yet, and the sagas of a removed one remain. */
  private async findConsumer(name: string): Promise<{ readonly database: ServiceDatabase; readonly consumer: string }> {
    const database = findByName(this.databases, serviceOf(name), ({ service }) => service);
    if (!database) {
      const services = this.databases.map(({ service }) => service).join(', ');
      throw notFound(`The console has no service ${serviceOf(name)}. Name a saga as SERVICE.NAME. Services: ${services}.`);
    }
    const isKnown = name.includes('.') && (await database.consumers()).some(({ consumer }) => consumer === name);
    if (isKnown) return { database, consumer: name };
    const names = [...new Set((await readSagaCounts(database)).map(({ consumer }) => consumer))];
    const consumer = findByName(names, name, String);
    if (consumer !== undefined) return { database, consumer };
    throw notFound(`There is no saga ${name}. ${database.service} has ${names.join(', ') || 'none'}.`);
  }
}

const findSaga = async (database: ServiceDatabase, consumer: string, subject: string): Promise<SagaResponse> => {
  const saga = await readSaga(database, consumer, subject);
  if (!saga) throw notFound(`${consumer} has no saga with this subject. Subjects are case-sensitive, and ended sagas expire.`);
  const { extensions: _extensions, history, waiting, undo, ...fields } = saga;
  return { ...fields, history: [...history], waiting: [...waiting], undo: [...undo] };
};

const notFound = (detail: string): DomainError => new DomainError('not-found', 'saga_not_found', detail);
