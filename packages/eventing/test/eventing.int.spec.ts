import { describeEventing } from './eventing-suite.js';

describeEventing('within a process');
