// @ts-check
import { basename, delimiter, join, relative } from 'node:path';
import { fromCondaForge } from '@ordermill/testbed';
import { root } from '../shared/checkout.mjs';
import { levelOf } from './selection.mjs';

/** The oldest PostgreSQL that the library supports, and newer RabbitMQ and Node than most test machines have. */
const versions = { postgres: 13, rabbitmq: 4, node: 24 };

export const otherVersions = `PostgreSQL ${versions.postgres}, RabbitMQ ${versions.rabbitmq}, Node ${versions.node}`;

/** @type {(spec: string) => boolean} */
export const runsOnOtherVersions = (spec) => {
  const path = relative(join(root, 'packages'), spec);
  // Replays have only long specs, and the permissions of RabbitMQ's accounts differ between its versions.
  if (path.startsWith('eventing/test/features/replays/') || basename(path).startsWith('administered.')) return true;
  return path.startsWith('eventing/') && levelOf(spec) !== 'long';
};

/** @type {() => { node: string, postgres: string, rabbitmq: string, env: NodeJS.ProcessEnv }} */
export const provideOtherVersions = () => {
  const postgres = fromCondaForge(`postgresql=${versions.postgres}`);
  const rabbitmq = join(fromCondaForge(`rabbitmq-server=${versions.rabbitmq}`), 'rabbitmq-server');
  const node = fromCondaForge(`nodejs=${versions.node}`);
  const env = {
    PATH: [node, postgres, process.env.PATH].join(delimiter),
    RABBITMQ_SERVER: rabbitmq,
    TEST_POSTGRES_BIN: postgres,
  };
  return { node: join(node, 'node'), postgres, rabbitmq, env };
};
