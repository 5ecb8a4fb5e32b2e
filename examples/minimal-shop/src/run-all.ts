// For development: runs each service as a process of its own, or only the services that the arguments name.
import { runAllServices, useDefaults } from '@ordermill/standalone/project';
import { services, shopSettings } from './services.js';

useDefaults(shopSettings);
await runAllServices({ services, program: new URL('run.js', import.meta.url) });
