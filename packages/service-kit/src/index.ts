import 'reflect-metadata';

export {
  apiRoutes,
  type AppMiddleware,
  type Authenticate,
  authenticateByToken,
  Authenticator,
  checkEnvironment,
  cleanEnvironment,
  ConfigurationError,
  createApp,
  createLogger,
  credentialOf,
  discardRest,
  drainInOrder,
  type Environment,
  ExplainedError,
  hasRole,
  hostedRoutes,
  HttpProblem,
  HttpServer,
  idempotentId,
  isAdmin,
  isLoopback,
  isSafeUrl,
  type Logger,
  methodNotAllowed,
  mount,
  type OperationRequest,
  parseInput,
  parseRequestBody,
  type Principal,
  principalOf,
  type PrincipalState,
  readBody,
  readBytes,
  readEnvironment,
  type Readiness,
  readStaticFiles,
  requireAdmin,
  requireAnyRole,
  runChecks,
  runProcess,
  sendFile,
  sendProblem,
  serve,
  staticFile,
  unlessStopping,
} from '@ordermill/http-kit';
export { IssuerMismatch } from './auth/oidc.js';
export { authSettings, createAuthenticator, type StaticAuth, warnAboutStaticTokens } from './auth/settings.js';
export {
  brokerSettings,
  databaseSettings,
  dayMs,
  idempotencySettings,
  listenSettings,
  logSettings,
  millisecondsSetting,
  retentionSettings,
  runnerSettings,
} from './config/settings.js';
export { readShopSettings, shopSettings, warnAboutShopSettings } from './config/shop.js';
export { subscribersOf, webhookQueue } from './config/webhook.js';
export { preventDnsRebinding, preventDnsRebindingBehindGateway } from './http/dns-rebinding.js';
export { sendTable } from './http/export.js';
export type { Cell, Table } from './http/spreadsheets.js';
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
export { createService, type Service, type ServiceOptions } from './service/service.js';
export { type EmbeddedServices, startServices, type StartServicesOptions } from './service/start-services.js';
export * from './deprecated.js';
