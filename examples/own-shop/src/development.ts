import { join } from 'node:path';
import { useDefaults } from '@ordermill/standalone/project';
import { startFakePaywell } from './payments/fake-paywell.js';

/** Starts a fake of the payment provider, unless the shop has a real one or runs in production. */
export const useFakePaywell = async (): Promise<void> => {
  const { NODE_ENV = '', DATA_DIR = '', PAYWELL_URL, PORT = '8000' } = process.env;
  if (PAYWELL_URL || NODE_ENV.trim().toLowerCase() === 'production') return;
  const file = join(DATA_DIR || '.data', 'fake-paywell.json');
  const paywell = await startFakePaywell({ shopUrl: `http://127.0.0.1:${PORT}`, file });
  useDefaults(paywell.settings);
};
