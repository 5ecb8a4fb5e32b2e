import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repository, unpackRelease } from '@ordermill/testbed';

/** Copies this package into a release, where its imports resolve to that release's library. Returns the folder of the copy's modules. */
export const copyIntoRelease = (release: string): URL => {
  const copy = join(unpackRelease(release), 'bench');
  if (!existsSync(copy))
    for (const path of ['package.json', 'dist/src'])
      cpSync(join(repository, 'tools/bench', path), join(copy, path), { recursive: true });
  return pathToFileURL(join(copy, 'dist/src/'));
};
