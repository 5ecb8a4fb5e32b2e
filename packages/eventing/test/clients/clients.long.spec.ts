import * as services from '../support/client-services.js';
import { survivesKills } from './kills.js';

const module = new URL('../support/client-services.js', import.meta.url).href;

describe('database clients', () => {
  // transactions.long.spec.ts covers onPg.
  for (const name of Object.keys(services).filter((client) => client !== 'onPg')) survivesKills(name, { module, name });
});
