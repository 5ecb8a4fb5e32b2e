import { describeOrderedConsumer } from './ordered-suite.js';

describeOrderedConsumer('on PostgreSQL');
