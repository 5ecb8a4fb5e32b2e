import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packPackages } from '../../src/pack.js';

let packed: ReturnType<typeof packPackages> | undefined;

/** The tarball of each published package, by name. The specs of this folder share them, because packing is slow. */
export const sharedTarballs = (): ReturnType<typeof packPackages> => {
  if (packed) return packed;
  const directory = mkdtempSync(join(tmpdir(), 'ordermill-tarballs-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  return (packed = packPackages(directory));
};
