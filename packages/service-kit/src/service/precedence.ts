import { serviceNames } from '@ordermill/contracts/internal';
import type { PrecedenceOptions } from '@ordermill/eventing/internal';
import type { ServiceOptions } from './service-parts.js';

/** Tells the other instances of the service how far the events of this one reach. */
export const describePrecedence = (
  service: string,
  hasBroker: boolean,
  { servicesInProcess = [service], isEmbedded = false, log }: Pick<ServiceOptions, 'servicesInProcess' | 'isEmbedded' | 'log'>,
): PrecedenceOptions => ({
  hasBroker,
  services: serviceNames.filter((name) => servicesInProcess.includes(name)),
  isEmbedded,
  onYield: (message) => log.error(message),
});
