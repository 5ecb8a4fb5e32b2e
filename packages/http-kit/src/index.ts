export { apiRoutes, type AppMiddleware, authenticatedRoutes, createApp, hasDocsHeader, hostedRoutes } from './app.js';
export {
  type Authenticate,
  authenticateByToken,
  Authenticator,
  credentialOf,
  hasRole,
  isAdmin,
  type Principal,
  principalOf,
  type PrincipalState,
  requireAdmin,
  requireAnyRole,
} from './authentication.js';
export { discardRest, readBody, readBytes } from './body.js';
export {
  checkEnvironment,
  cleanEnvironment,
  ConfigurationError,
  type Environment,
  ExplainedError,
  readEnvironment,
} from './environment.js';
export { domainErrors, HttpProblem, methodNotAllowed, sendProblem } from './errors.js';
export { type Readiness, runChecks } from './health.js';
export { idempotentId } from './idempotency.js';
export { parseInput, parseRequestBody } from './input.js';
export { createLogger, explainFailure, type Logger, type LogLevel, logLevels } from './log.js';
export { addPoolMetrics } from './metrics.js';
export { type Handlers, listOperations, mount, type OperationRequest } from './mount.js';
export { drainInOrder, runProcess, serve, unlessStopping } from './serve.js';
export { HttpServer } from './server.js';
export { readStaticFiles, sendFile, staticFile } from './static-files.js';
export { isLoopback, isSafeUrl } from './urls.js';
export { formatLogLine, isReadByDeveloper } from './terminal-log.js';
