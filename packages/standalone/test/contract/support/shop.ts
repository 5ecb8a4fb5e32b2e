import { cleanUp } from '../../support/clean-up.js';
import { sharedPostgres, startStandalone } from '../../support/system.js';

const start = async () => {
  const databaseUrl = await sharedPostgres();
  const { url } = await startStandalone({ DATABASE_URL: databaseUrl, FULFILMENT: 'manual', RATE_LIMIT_PER_MINUTE: '100000' });
  return { url, databaseUrl };
};

let shop: ReturnType<typeof start> | undefined;

/** The standalone that the specs of this folder share. They must not call `cleanUp`, which runs after the last of them. */
export const theShop = (): ReturnType<typeof start> => (shop ??= start());

after('stop the shop', cleanUp);
