// Runs the whole shop in one process. With --migrate, it only migrates the databases.
import { runStandalone } from '@ordermill/standalone';
import { useDefaults } from '@ordermill/standalone/project';
import { services, shopSettings } from './services.js';

useDefaults(shopSettings);
await runStandalone({ services });
