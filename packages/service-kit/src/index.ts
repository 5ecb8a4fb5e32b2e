import 'reflect-metadata';

export {
  type Authenticate,
  Authenticator,
  authenticateByToken,
  credentialOf,
  hasRole,
  isAdmin,
  type Principal,
  principalOf,
  type PrincipalState,
  requireAdmin,
  requireAnyRole,
} from './auth/authentication.js';
export { IssuerMismatch } from './auth/oidc.js';
export { authSettings, createAuthenticator, type StaticAuth, warnAboutStaticTokens } from './auth/settings.js';
export {
  checkEnvironment,
  cleanEnvironment,
  ConfigurationError,
  type Environment,
  ExplainedError,
  readEnvironment,
} from './config/environment.js';
export {
  brokerSettings,
  databaseSettings,
  dayMs,
  idempotencySettings,
  isLoopback,
  isSafeUrl,
  listenSettings,
  logSettings,
  millisecondsSetting,
  retentionSettings,
  runnerSettings,
} from './config/settings.js';
export { readShopSettings, shopSettings, warnAboutShopSettings } from './config/shop.js';
export { subscribersOf, webhookQueue } from './config/webhook.js';
export { type Readiness, runChecks } from './health.js';
export { apiRoutes, type AppMiddleware, createApp, hostedRoutes } from './http/app.js';
export { discardRest, readBody, readBytes } from './http/body.js';
export { preventDnsRebinding, preventDnsRebindingBehindGateway } from './http/dns-rebinding.js';
export { HttpProblem, methodNotAllowed, sendProblem } from './http/errors.js';
export { sendTable } from './http/export.js';
export { idempotentId } from './http/idempotency.js';
export { parseInput, parseRequestBody } from './http/input.js';
export { mount, type OperationRequest } from './http/mount.js';
export { HttpServer } from './http/server.js';
export type { Cell, Table } from './http/spreadsheets.js';
export { readStaticFiles, sendFile, staticFile } from './http/static-files.js';
export { createLogger, type Logger } from './log.js';
export { inProcessBus, rabbitMqBus, topologyOf } from './service/bus.js';
export { type DatabaseSchema, openDatabase } from './service/database.js';
export {
  type Background,
  defineService,
  type Resolve,
  type ServiceModule,
  type Subscriptions,
  wireService,
  type Wiring,
} from './service/module.js';
export type { ErasureSql, OperatedDatabase, PersonalData } from './service/operated.js';
export { runProgram, runService } from './service/run-service.js';
export { drainInOrder, runProcess, serve, unlessStopping } from './service/serve.js';
export { createService, type Service, type ServiceOptions } from './service/service.js';
export { type EmbeddedServices, startServices, type StartServicesOptions } from './service/start-services.js';
export * from './deprecated.js';
