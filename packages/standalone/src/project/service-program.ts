// One process of the built-in shop. A project has its own `run.ts` instead.
import { runOneService } from './run-one-service.js';

await runOneService({ services: [] });
