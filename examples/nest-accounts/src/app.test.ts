import assert from 'node:assert/strict';
import { after, afterEach, before, mock, test } from 'node:test';
import type { Provider } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { Eventing } from '@ordermill/eventing';
import { DataSource } from 'typeorm';
import { Account, Accounts } from './accounts.js';
import { AppModule } from './app.js';
import { Funnel } from './funnel.js';
import { Health } from './health.js';
import { Mailer } from './mail.js';
import { Signups } from './signups.js';
import { tenants } from './tenants.js';

const day = 86_400_000;
const mails: string[] = [];
const errors: unknown[] = [];
let app: TestingModule;

const start = async (...providers: Provider[]) => {
  const mailer = { send: (text: string) => mails.push(text) };
  app = await Test.createTestingModule({ imports: [AppModule], providers })
    .setLogger({ log() {}, warn() {}, error: (error) => errors.push(error) })
    .overrideProvider(Mailer)
    .useValue(mailer)
    .compile();
  await app.init();
};
before(() => start());
afterEach(() => assert.deepEqual(errors.splice(0), []));
after(() => app.close());

const record = (...args: Parameters<Signups['record']>) => tenants.run('acme', () => app.get(Signups).record(...args));
const accounts = () => app.get(DataSource).manager.find(Account);

void test('a sign-up opens one account, although the first attempt fails', async () => {
  const open = Accounts.prototype.open.bind(app.get(Accounts));
  mock.method(app.get(Accounts), 'open').mock.mockImplementationOnce(async (event) => {
    await open(event);
    throw new Error('The write is rolled back');
  });
  await record('signup.requested', 'ada@example.com');
  await record('signup.confirmed', 'ada@example.com');
  await app.get(Eventing).idle();
  assert.deepEqual(mails, ['acme asks ada@example.com to confirm']);
  assert.deepEqual(
    (await accounts()).map(({ tenant }) => tenant),
    ['acme'],
  );
});

void test('accounts are billed at night', async () => {
  await app.get(Eventing).advance(2 * day);
  assert.ok((await accounts())[0]?.billedAt);
});

void test('a sign-up fails after three days, and all mails are sent', async () => {
  for (let user = 0; user < 12; user++) await record('signup.requested', `${user}@example.com`);
  await app.get(Eventing).advance(4 * day);
  assert.equal((await app.get(Signups).saga.get('0@example.com'))?.reason, 'not confirmed');
  assert.equal(mails.length, 13);
});

void test('a new consumer gets the sign-ups of last week, and no mail is sent again', async () => {
  await app.close();
  await start(Funnel);
  const seen: unknown[] = [];
  mock.method(app.get(Funnel), 'count', async () => void seen.push(tenants.getStore()));
  await app.get(Funnel).catchUp();
  await app.get(Eventing).idle();
  assert.deepEqual(seen, Array(13).fill('acme'));
  assert.equal(mails.length, 13);
});

void test('the service is ready', async () => {
  assert.equal((await app.get(Health).check()).status, 'ok');
});
