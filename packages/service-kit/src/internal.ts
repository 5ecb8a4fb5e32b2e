// For the packages that are released together with this one. These names may change in any release.
import 'reflect-metadata';

export { HandlerTimeout, testShopPrefix, withDeadline } from '@ordermill/eventing/internal';
export {
  authenticateByToken,
  Authenticator,
  checkEnvironment,
  cleanEnvironment,
  ConfigurationError,
  credentialOf,
  discardRest,
  ExplainedError,
  explainFailure,
  formatLogLine,
  hasDocsHeader,
  hasRole,
  isLoopback,
  isReadByDeveloper,
  isSafeUrl,
  methodNotAllowed,
  readBody,
  readStaticFiles,
  runChecks,
  runProcess,
  sendFile,
  sendProblem,
  staticFile,
  unlessStopping,
} from '@ordermill/http-kit';
export { IssuerMismatch } from './auth/oidc.js';
export { authSettings, createAuthenticator, type StaticAuth, warnAboutProvider, warnAboutStaticTokens } from './auth/settings.js';
export { databaseNameOf, sharesDatabase, shopDatabaseSettings } from './config/databases.js';
export { readHandlerDelays } from './config/handler-retries.js';
export { approvalSettings, findNameFault, serviceNamesSetting } from './config/service-names.js';
export {
  brokerSettings,
  databaseSettings,
  idempotencySettings,
  listenSettings,
  logSettings,
  millisecondsSetting,
  retentionSettings,
  runnerSettings,
} from './config/settings.js';
export { readShopSettings, requiredShopSettings, warnAboutShopSettings } from './config/shop.js';
export { subscribersOf, webhookQueue } from './config/subscribers.js';
export { type Client, clientHeader, createClientSigner } from './http/client.js';
export { preventDnsRebinding, preventDnsRebindingBehindGateway } from './http/dns-rebinding.js';
export { sendTable } from './http/export.js';
export type { Cell, Table } from './http/spreadsheets.js';
export { inProcessBus, rabbitMqBus, topologyOf } from './service/bus.js';
export { checkShop } from './service/check-shop.js';
export { checkTimeout } from './service/checks.js';
export { createService } from './service/create-service.js';
export { readExposure } from './service/database-privileges.js';
export { claimShop, failIfStopped, openDatabase } from './service/database.js';
export { defineService, type Subscriptions, wireService } from './service/module.js';
export type { ErasureSql, OperatedDatabase, PersonalData } from './service/operated.js';
export { adviseShopCommands, quoteForShell, runProgram } from './service/run-service.js';
export type { Service, ServiceOptions } from './service/service-parts.js';
export { VirtualHostGuard } from './service/virtual-host.js';
export { ReplacedBindings } from './service/wiring.js';
export {
  type DescribedEvent,
  type DescribedOperation,
  type DescribedResponse,
  describeOperation,
  descriptionPath,
  type ServiceDescription,
} from './http/description.js';
export type { PersonalDataAnswer, PersonalDataCoverage, PersonalDataRequest } from './typeorm/personal-data.js';
export { personalDataTimeoutMs } from './typeorm/personal-data.js';
