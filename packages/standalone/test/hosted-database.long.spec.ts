import { describeHostedShop } from './hosted-database.js';

describeHostedShop('shared', 'direct');
describeHostedShop('shared', 'transaction');
