import { describeAnyMessage } from './any-message.js';

describeAnyMessage(5_000);
