import { describeHostedShop } from './hosted-database.js';

for (const mode of ['direct', 'session', 'transaction'] as const) describeHostedShop('separate', mode);
