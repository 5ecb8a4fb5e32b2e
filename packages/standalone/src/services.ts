import type { ServiceName } from '@ordermill/contracts';
import { type Environment, readEnvironment } from '@ordermill/service-kit';
import {
  approvalSettings,
  createService,
  ExplainedError,
  type Service,
  type ServiceOptions,
} from '@ordermill/service-kit/internal';
import { webhookService } from '@ordermill/webhook';
import { modules } from './modules.js';
import { checkOwnServices, type Module } from './own-services.js';

/** By name. The shop's own services are always among them. */
export type Services = Readonly<Record<ServiceName, Service> & Record<string, Service>>;

/** The built-in services that the settings enable, with those of a team in their place or beside them. */
export const chooseModules = (env: Environment, own: readonly Module[] = [], caller = 'runStandalone'): readonly Module[] => {
  checkOwnServices(own, caller);
  const builtIn = [...Object.values(modules), ...(env['WEBHOOK_URL'] ? [webhookService] : [])];
  const byName = new Map([...builtIn, ...own].map((module) => [module.name, module]));
  return [...byName.values()];
};

/** Without a broker, only the services of this process can answer, so an order would wait forever for any other. */
export const checkApproversAreHere = (env: Environment, chosen: readonly Module[]): void => {
  const { ORDER_APPROVALS } = readEnvironment(env, approvalSettings);
  const missing = ORDER_APPROVALS.find((approver) => !chosen.some(({ name }) => name === approver));
  if (missing !== undefined)
    throw new ExplainedError(
      `ORDER_APPROVALS: there is no service "${missing}". Correct the name, add the service to the option services, or set AMQP_URL if it runs elsewhere`,
    );
};

/** Every service, none of them started yet; or none at all. */
export const createServices = async (
  { log, ...options }: ServiceOptions,
  chosen: readonly Module[] = Object.values(modules),
  nameDatabase?: (service: string) => string,
): Promise<Services> => {
  const creating = chosen.map((module) =>
    createService(module, {
      ...options,
      servicesInProcess: chosen.map(({ name }) => name),
      ...(nameDatabase && { databaseName: nameDatabase(module.name) }),
      log: log.child({ service: module.name }),
    }),
  );
  try {
    const services = await Promise.all(creating);
    return Object.fromEntries(services.map((service) => [service.name, service])) as Services;
  } catch (error) {
    for (const outcome of await Promise.allSettled(creating)) if (outcome.status === 'fulfilled') await outcome.value.close();
    throw error;
  }
};
