import { describeAnyMessage } from './any-message.js';

describeAnyMessage(500);
