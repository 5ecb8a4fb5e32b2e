import { type ServiceName, serviceNames } from '@ordermill/contracts';
import {
  approvalSettings,
  createService,
  type Environment,
  ExplainedError,
  readEnvironment,
  type Service,
  type ServiceModule,
  type ServiceOptions,
  type TypeOrmService,
} from '@ordermill/service-kit';
import { webhookService } from '@ordermill/webhook';
import { modules } from './modules.js';

export type Module = ServiceModule | TypeOrmService;

/** By name. The shop's own services are always among them. */
export type Services = Readonly<Record<ServiceName, Service> & Record<string, Service>>;

/** The built-in services that the settings enable, with those of a team in their place or beside them. */
export const chooseModules = (env: Environment, own: readonly Module[] = [], caller = 'runStandalone'): readonly Module[] => {
  const builtIn = [...Object.values(modules), ...(env['WEBHOOK_URL'] ? [webhookService] : [])];
  const byName = new Map<string, Module>(builtIn.map((module) => [module.name, module]));
  for (const [index, module] of own.entries()) {
    checkModule(module, index, caller);
    if (own.slice(0, index).some(({ name }) => name === module.name))
      throw new ExplainedError(
        `${caller}: services has "${module.name}" twice. To combine two extensions, pass the result of one extendService to the other`,
      );
    byName.set(module.name, module);
  }
  return [...byName.values()];
};

const checkModule = (module: unknown, index: number, caller: string): void => {
  const { name, kind, projections } = Object(module) as Partial<TypeOrmService>;
  const isDefined = kind === 'typeorm' || (serviceNames.some((known) => known === name) && projections !== undefined);
  if (!isDefined)
    throw new ExplainedError(`${caller}: services[${index}] must be the result of extendService or defineTypeOrmService`);
};

/** The names of a team's added services. */
export const extraNamesOf = (chosen: readonly Module[]): readonly string[] =>
  chosen.map(({ name }) => name).filter((name) => !Object.hasOwn(modules, name) && name !== webhookService.name);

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
  databasePrefix?: string,
): Promise<Services> => {
  const creating = chosen.map((module) =>
    createService(module, {
      ...options,
      ...(databasePrefix && { databaseName: databasePrefix + module.name }),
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
