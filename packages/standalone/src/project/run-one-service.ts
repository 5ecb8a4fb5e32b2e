import { serviceNames } from '@ordermill/contracts/internal';
import { createLogger, runService } from '@ordermill/service-kit';
import { ExplainedError, runProcess, serviceNamesSetting } from '@ordermill/service-kit/internal';
import { checkOwnServices, extraNamesOf, isCoreName, type Module } from '../own-services.js';
import { loadCore } from './load-core.js';
import { type ProjectOptions, useDefaults } from './settings.js';

/**
 * Runs the service that the first argument of the process names, on RabbitMQ. That is one of `services`, a built-in service, `gateway` or
 * `operations`. EXTRA_SERVICES defaults to the added services. Never resolves: the process exits.
 */
export const runOneService = ({ services }: ProjectOptions): Promise<never> => {
  // The runners read the remaining arguments themselves.
  const [name = ''] = process.argv.splice(2, 1);
  // Each runner reports its own errors. For an error before that, runProcess prints the message and exits.
  return run(name, services).catch((error: unknown) =>
    runProcess(() => {
      throw error;
    }),
  );
};

/** Every name that `runOneService` accepts. */
export const listPrograms = (services: readonly Module[]): readonly string[] => [
  'gateway',
  ...serviceNames,
  ...extraNamesOf(services),
  'operations',
  'webhook',
];

const run = async (name: string, services: readonly Module[]): Promise<never> => {
  checkOwnServices(services, 'runOneService');
  const added = extraNamesOf(services);
  useDefaults({ EXTRA_SERVICES: added.join(',') });
  warnAboutUnlisted(name, added);

  const own = services.find((service) => service.name === name);
  if (own) return runService(own);
  if (isCoreName(name)) return runService(await loadCore(name));
  if (name === 'webhook') return runService((await import('@ordermill/webhook')).webhookService);
  if (name === 'gateway') return (await import('@ordermill/gateway')).runGateway();
  if (name === 'operations') return (await import('@ordermill/operations/internal')).runConsole();

  const usage = `Pass the name of a service: ${listPrograms(services).join(', ')}`;
  if (name !== '--help' && name !== '-h') throw new ExplainedError(usage);
  process.stdout.write(`${usage}\n`);
  return process.exit(0);
};

/** A deployment, such as the Helm chart, may run only some of the added services, so a shorter list is not an error. */
const warnAboutUnlisted = (program: string, added: readonly string[]): void => {
  const listed = serviceNamesSetting.safeParse(process.env['EXTRA_SERVICES']).data ?? [];
  const unlisted = added.filter((name) => !listed.includes(name));
  if (unlisted.length === 0) return;
  createLogger('warn', { service: program }).warn(
    `EXTRA_SERVICES leaves out ${unlisted.join(', ')}. The gateway does not forward to a service that is left out, and ` +
      'ordermill status does not check it. Unset the variable, or with the Helm chart, complete extraServices',
  );
};
