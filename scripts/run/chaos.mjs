import { bootstrap } from '../build/bootstrap.mjs';
import { onInterrupt, untilHandled } from '../shared/processes.mjs';

const ignoreInterrupts = onInterrupt(130);
await bootstrap({ quiet: true });

untilHandled(ignoreInterrupts);
await import('../../packages/chaos/dist/src/main.js');
