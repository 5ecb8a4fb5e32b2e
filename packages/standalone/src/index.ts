export { type EmbeddedPostgres, type EmbeddedPostgresOptions, startEmbeddedPostgres } from './embedded-postgres.js';
export { runStandalone, type StandaloneOptions } from './standalone.js';
