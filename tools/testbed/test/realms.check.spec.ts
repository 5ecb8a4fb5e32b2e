import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { repository } from '../src/index.js';
import { publishedPackages } from '../src/pack.js';

const packages = join(repository, 'packages');
const sharedRules = new Set(['kernel/src/domain-error.ts', 'eventing/src/core/realms.ts']);
const boundToOneRealm =
  /instanceof (Error|AggregateError|Promise|Date|Object|Array|Uint8Array|ArrayBuffer|Map|Set|RegExp|Function)\b/g;

describe('The published packages', () => {
  it("do not use instanceof for built-in classes, which fails for Node's own values under Jest", async () => {
    const found: string[] = [];
    for (const name of publishedPackages().map((manifest) => basename(manifest.name))) {
      // The portal runs in a browser.
      if (name === 'portal') continue;
      for (const file of await readdir(join(packages, name, 'src'), { recursive: true })) {
        const path = join(name, 'src', file);
        if (!/\.c?ts$/.test(path) || sharedRules.has(path)) continue;
        const source = await readFile(join(packages, path), 'utf8');
        for (const [check] of source.matchAll(boundToOneRealm)) found.push(`${path}: ${check}`);
      }
    }
    expect(found, "Use kernel's isError, eventing's core/realms.ts, or types from node:util").to.deep.equal([]);
  });
});
