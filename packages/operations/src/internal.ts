// For the packages that are released together with this one. These names may change in any release.
export { applyTopology, InProcessBroker, planTopology, type TopologyItem } from '@ordermill/console/internal';
export { openShopConsole, runConsole } from './shop/program.js';
export { checkVirtualHost, operationsOptions, shopTopology } from './shop/service.js';
