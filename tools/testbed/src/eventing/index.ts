// Fakes and databases for tests of code that uses eventing. They have an entry of their own, because they load TypeORM.
export { type Accounts, accountCatalog, accountStreams, credit, type Credited, message, openAccounts } from './accounts.js';
export { type Decider, given, InMemoryStreams } from './event-sourced.js';
export { Arrivals, type DeadLetter, InMemoryInbox, InMemoryDeadLetterStore } from './in-memory.js';
export { untilWaiting, urlThrough, withChannel } from './rabbitmq.js';
export { type Interceptor, type Passed, TcpProxy } from './tcp-proxy.js';
export { createEmptyDatabase, openTestDatabase, testServerUrl } from './test-database.js';
export { testCatalog, testEvent, testEvents, type TestType } from './test-events.js';
