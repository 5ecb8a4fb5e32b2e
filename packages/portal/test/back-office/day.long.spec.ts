import { desktop } from '../support/browser.js';
import { itIsDoneOn } from './day.js';

describe('A day in the back office', () => itIsDoneOn(desktop, { withLabels: true }));
