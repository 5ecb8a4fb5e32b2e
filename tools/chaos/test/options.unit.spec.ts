import { expect } from 'chai';
import { readOptions } from '../src/options.js';

describe('The options of npm run chaos', () => {
  const wrong = {
    '--orders=0': '--orders must be a whole number from 1 to 1000000, not "0"',
    '--minutes=ten': '--minutes must be a number from 0.1 to 600, not "ten"',
    '--seed=-1': '--seed must be a whole number from 0 to 4294967295, not "-1"',
    '--faults=kill,flood': 'not "flood"',
    '--release=0.11.0': '--release needs --library',
    '--broker=postgres': '--broker needs --library',
    '--library --broker=kafka': '--broker must be one of rabbitmq, postgres, change, not "kafka"',
    '--colour': "Unknown option '--colour'",
  };

  for (const [options, message] of Object.entries(wrong))
    it(`refuse ${options}`, () => {
      expect(() => readOptions(options.split(' '))).to.throw(message);
    });
});
