// @ts-check
import { delimiter, join, sep } from 'node:path';
import { fromCondaForge } from '@ordermill/testbed';
import { root } from '../shared/checkout.mjs';

/** The oldest PostgreSQL that the library supports, and newer RabbitMQ and Node than most test machines have. */
const versions = { postgres: 13, rabbitmq: 4, node: 24 };

export const otherVersions = `PostgreSQL ${versions.postgres}, RabbitMQ ${versions.rabbitmq}, Node ${versions.node}`;

const covered = [`eventing${sep}`, 'operations/test/rabbitmq/administered.int.long.spec.ts'].map((path) =>
  join(root, 'packages', path),
);

/** @type {(spec: string) => boolean} */
export const runsOnOtherVersions = (spec) => covered.some((path) => spec.startsWith(path));

/** @type {() => Promise<{ node: string, postgres: string, env: NodeJS.ProcessEnv }>} */
export const provisionOtherVersions = async () => {
  const postgres = await fromCondaForge(`postgresql=${versions.postgres}`);
  const rabbitmq = await fromCondaForge(`rabbitmq-server=${versions.rabbitmq}`);
  const node = await fromCondaForge(`nodejs=${versions.node}`);
  const env = {
    PATH: [node, postgres, process.env.PATH].join(delimiter),
    RABBITMQ_SERVER: join(rabbitmq, 'rabbitmq-server'),
    TEST_POSTGRES_BIN: postgres,
  };
  return { node: join(node, 'node'), postgres, env };
};
