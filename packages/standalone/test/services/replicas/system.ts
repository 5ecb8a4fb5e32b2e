import type { TcpProxy } from '@ordermill/testbed/eventing';
import { startProxy, startSystem, type TestSystem, type TestSystemOptions } from '../../support/system.js';
import { startStorefront, type Storefront } from '../../webhooks/storefront.js';

export interface Replicas extends TestSystem {
  readonly storefront: Storefront;
  readonly brokerProxy: TcpProxy;
}

let storefront: Storefront;
let brokerProxy: TcpProxy;

const options: TestSystemOptions = {
  replicas: 2,
  prepare: async ({ brokerUrl }) => {
    const { proxy, url } = await startProxy(brokerUrl);
    brokerProxy = proxy;
    storefront = await startStorefront();
    // The delay of the payment gateway makes simultaneous payments overlap.
    return { all: { ...storefront.env, AMQP_URL: url, GATEWAY_DELAY_MS: '200' } };
  },
};

/** The system that the specs of this folder share. It has two replicas of each service, and sends webhooks. */
export const startReplicas = async (): Promise<Replicas> => {
  const system = await startSystem(options);
  return { ...system, storefront, brokerProxy };
};
