import { bootstrap } from '../build/bootstrap.mjs';
import { onInterrupt, untilHandled } from '../shared/processes.mjs';

const ignoreInterrupts = onInterrupt(130);
await bootstrap({ quiet: true });
const { forgetShopSettings } = await import('../shared/shop-settings.mjs');
forgetShopSettings();

untilHandled(ignoreInterrupts);
await import('../../tools/chaos/dist/src/main.js');
