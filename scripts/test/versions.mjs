// @ts-check
import { delimiter, join } from 'node:path';
import { fromCondaForge } from '@ordermill/testbed';

/** The oldest PostgreSQL that the library supports, and newer RabbitMQ and Node than most test machines have. */
const versions = { postgres: 13, rabbitmq: 4, node: 26 };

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
