import { describeConsumers } from './consumer-suite.js';

describeConsumers('on RabbitMQ');
