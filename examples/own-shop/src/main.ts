// Runs the whole shop in one process. With --migrate, it only migrates the databases.
import { runStandalone } from '@ordermill/standalone';
import { useFakePaywell } from './development.js';
import { services, shopSettings, useDefaults } from './services.js';

useDefaults(shopSettings);
await useFakePaywell();
await runStandalone({ services });
