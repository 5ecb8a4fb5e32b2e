import { phone } from '../support/browser.js';
import { itIsDoneOn } from './day.js';

describe('A day in the back office', () => itIsDoneOn(phone, { withLabels: false }));
