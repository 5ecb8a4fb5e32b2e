import { loadFromStandalone } from './standalone.js';

interface Ports {
  readonly freePort: () => Promise<number>;
  readonly reserve: (port: number) => Promise<boolean>;
  readonly isTaken: (address: { readonly host: string; readonly port: number }) => Promise<boolean>;
}

const loadPorts = (): Promise<Ports> => loadFromStandalone('processes/ports');

/** A port below the ephemeral range, which is reserved for this process until it ends. */
export const freePort: Ports['freePort'] = async () => (await loadPorts()).freePort();

export const freePorts = (count: number): Promise<number[]> => Promise.all(Array.from({ length: count }, freePort));

/** Returns the first of `size` consecutive free ports, and reserves them all. */
export const freePortRange = async (size: number): Promise<number> => {
  const { reserve } = await loadPorts();
  for (;;) {
    const first = await freePort();
    const others = Array.from({ length: size - 1 }, (_, index) => reserve(first + 1 + index));
    if (!(await Promise.all(others)).includes(false)) return first;
  }
};

export const isTaken: Ports['isTaken'] = async (address) => (await loadPorts()).isTaken(address);
