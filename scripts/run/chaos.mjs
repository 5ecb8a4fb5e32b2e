import { bootstrap } from '../build/bootstrap.mjs';
import { onInterrupt, untilHandled } from '../shared/processes.mjs';
import { forgetShopSettings } from '../shared/shop-settings.mjs';

const ignoreInterrupts = onInterrupt(130);
forgetShopSettings();
await bootstrap({ quiet: true });

untilHandled(ignoreInterrupts);
await import('../../packages/chaos/dist/src/main.js');
