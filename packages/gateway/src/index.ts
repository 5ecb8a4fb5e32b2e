export { createAccessControl, type RunningAccessControl } from './access-control.js';
export { gatewaySchema } from './database.js';
export { createGateway } from './gateway.js';
export { runGateway } from './run-gateway.js';
export { accessSettings } from './settings.js';
