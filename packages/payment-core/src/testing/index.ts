export { gatewaySuite } from './gateway-suite.js';
export type { GatewayCheck, GatewaySuiteOptions } from './test-provider.js';
