import { Inject, Injectable } from '@nestjs/common';
import { type CloudEvent, type ContextWithoutTransaction, type HandlerContext, Eventing } from '@ordermill/eventing';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { fromTypeOrm } from '@ordermill/eventing/typeorm';
import { expect } from 'chai';
import { DataSource, type EntityManager, EntitySchema, type Repository } from 'typeorm';
import { Consumer, EventingModule, Handle } from '../src/index.js';
import { Applications } from './support.js';

const Note = new EntitySchema<{ text: string }>({ name: 'note', columns: { text: { type: 'text', primary: true } } });
type Notes = Repository<{ text: string }>;

describe('A handler that writes through injected parts of TypeORM', () => {
  const apps = new Applications();
  let dataSource: DataSource;
  before(async () => {
    dataSource = new DataSource({ type: 'postgres', url: await createEmptyDatabase(), entities: [Note], synchronize: true });
    await dataSource.initialize();
  });
  beforeEach(() => dataSource.query('truncate note'));
  after(() => dataSource.destroy());

  /** Handles one event, and resolves with the stored notes. */
  const handleWith = async (handlers: new (notes: Notes) => object): Promise<string[]> => {
    const notes = dataSource.getRepository(Note);
    const { service, namespace } = apps.options();
    const database = fromTypeOrm(dataSource);
    const app = await apps.init({
      imports: [EventingModule.forRoot({ service, namespace, database, broker: 'postgres' })],
      providers: [{ provide: 'notes', useValue: notes }, handlers],
    });
    const eventing = app.get<Eventing<EntityManager>>(Eventing);
    await database.transaction((tx) => eventing.publish(tx, { type: 'note.taken', subject: 'A-1', data: {} }));
    await eventing.idle();
    return (await notes.find()).map(({ text }) => text);
  };

  it('keeps only the writes of the attempt that succeeds', async () => {
    @Injectable()
    class Handlers {
      constructor(@Inject('notes') private readonly notes: Notes) {}

      @Handle('note.taken')
      async take(_event: CloudEvent, _tx: unknown, { attempt }: HandlerContext): Promise<void> {
        await this.notes.save({ text: `repository ${attempt}` });
        await dataSource.query('insert into note values ($1)', [`query ${attempt}`]);
        const insert = (text: string) => dataSource.transaction((manager) => manager.insert(Note, { text }));
        await Promise.all([insert(`first ${attempt}`), insert(`second ${attempt}`)]);
        if (attempt === 1) throw new Error('the mail server is down');
      }
    }
    expect(await handleWith(Handlers)).to.have.members(['repository 2', 'query 2', 'first 2', 'second 2']);
  });

  it('fails the attempt if a failed savepoint has undone a write beside it', async () => {
    @Injectable()
    class Handlers {
      constructor(@Inject('notes') private readonly notes: Notes) {}

      @Handle('note.taken')
      async take(_event: CloudEvent, tx: EntityManager, { attempt }: HandlerContext): Promise<void> {
        const write = () => this.notes.insert({ text: `attempt ${attempt}` });
        const failAfter = (other?: Promise<unknown>) =>
          tx.transaction(() => Promise.resolve(other).then(() => Promise.reject(new Error('optional')))).catch(String);
        if (attempt > 1) return void (await failAfter().then(write));
        await failAfter(tx.query('select pg_sleep(0.02)').then(write));
      }
    }
    expect(await handleWith(Handlers)).to.deep.equal(['attempt 2']);
  });

  it('joins only transaction(work) in a consumer without a transaction', async () => {
    @Injectable()
    @Consumer('calls', { transaction: false })
    class Handlers {
      constructor(@Inject('notes') private readonly notes: Notes) {}

      @Handle('note.taken')
      async take(_event: CloudEvent, { attempt, transaction }: ContextWithoutTransaction<EntityManager>): Promise<void> {
        await this.notes.save({ text: `before ${attempt}` });
        await transaction(async () => {
          await this.notes.save({ text: `inside ${attempt}` });
          if (attempt === 1) throw new Error('the mail server is down');
        });
        await this.notes.save({ text: 'afterwards' });
      }
    }
    expect(await handleWith(Handlers)).to.have.members(['before 1', 'before 2', 'inside 2', 'afterwards']);
  });
});
