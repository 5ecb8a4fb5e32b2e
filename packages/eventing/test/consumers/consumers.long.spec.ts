import { describeConsumers } from './consumer-suite.js';

describeConsumers('within a process');
describeConsumers('on PostgreSQL');
