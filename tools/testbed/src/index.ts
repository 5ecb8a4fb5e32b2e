export { fromCondaForge } from './programs/conda-forge.js';
export { findNewestNpmPostgres, providePostgresFromNpm } from './programs/npm-postgres.js';
export { type DockerEngine, startDockerEngine } from './docker-engine.js';
export { findProgram, programOrSkip, requireProgram } from './programs/provide.js';
export { type FakeApi, useFakeApiFor } from './fake-api.js';
export { freePort, freePortRange, freePorts, isTaken } from './free-ports.js';
export { checkKubernetesTools, type Kubernetes, startKubernetes, stopKubernetes } from './kubernetes.js';
export { databaseOfService, isSharedLayout, layoutSettings, sharedDatabase, urlOfService } from './layout.js';
export { startPgbouncer } from './pgbouncer.js';
export { planProcesses } from './plan.js';
export { buildPrismaProject, prismaProject } from './prisma.js';
export { type Environment, type Exit, mainOf, type Program, startProgram, stopPrograms } from './process.js';
export { provideChartImages } from './chart-images.js';
export {
  canStartRabbitmq,
  type ClusterNode,
  type PrivateCluster,
  skipWithoutRabbitmq,
  startCluster,
  startRabbitmq,
} from './rabbitmq.js';
export type { PrivateRabbitmq } from './rabbitmq/local.js';
export {
  addFile,
  lastRelease,
  readRecord,
  recordsDirectory,
  releasesWith,
  repository,
  unpackRelease,
} from './releases/records.js';
export { type PrivatePostgres, type Servers, startPostgres, startServers, temporaryDirectory } from './servers.js';
export { ShellCommand } from './shell-command.js';
export { skipBecause } from './skips.js';
export { failEachStatement, type StatementFault, type StatementProxy } from './statement-proxy.js';
export { ServiceProcess, System } from './system.js';
export { eventually, until } from './wait.js';
export { startTestPostgres, stopTestPostgres } from './test-postgres.js';
