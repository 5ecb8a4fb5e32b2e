import { serviceNames, servicePaths } from '@ordermill/contracts/internal';
import { z } from 'zod';

const namesAndPaths = [
  ...serviceNames,
  'gateway',
  'operations',
  'ops',
  ...Object.values(servicePaths).map((path) => path.replace('/api/', '')),
];
/** `/timers` and `/schedules` are the sources of timers and cron runs. */
const sources = ['timers', 'schedules'];
/** NAME_URL is another setting for these names. */
const settings = ['amqp', 'database', 'public'];
const takenNames: ReadonlySet<string> = new Set([...namesAndPaths, ...sources, ...settings]);

/** Why an added service cannot have this name, or undefined if it can. The name becomes part of a path, a database, a queue and a host. */
export const findNameFault = (name: unknown): string | undefined => {
  if (typeof name !== 'string' || name.length > 30 || !/^[a-z][a-z\d]*(?:-[a-z\d]+)*$/.test(name))
    return `"${String(name)}" is not a valid name of a service. Use up to 30 lower-case letters, digits and hyphens, such as "inventory"`;
  if (takenNames.has(name)) return `the name "${name}" is taken by Ordermill. Choose another one`;
  return undefined;
};

/** A setting that lists added services, such as `inventory,mail`. Unset, it is an empty list. */
export const serviceNamesSetting: z.ZodType<readonly string[], string | undefined> = z
  .string()
  .default('')
  .transform((value) => [...new Set(value.toLowerCase().split(/[\s,;]+/))].filter((name) => name !== ''))
  .superRefine((names, context) => {
    for (const name of names) {
      const fault = name === 'webhook' ? 'the webhook service is built in, so leave it out' : findNameFault(name);
      if (fault !== undefined) context.addIssue(`must be names of your own services with commas between them, but ${fault}`);
    }
  });

/** The services that must approve each order before it is sent. */
export const approvalSettings = z.object({ ORDER_APPROVALS: serviceNamesSetting });
