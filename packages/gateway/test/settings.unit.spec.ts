import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { repository } from '@ordermill/testbed';
import { expect } from 'chai';
import { accessSettings } from '../src/settings.js';

describe('The settings in shop.env', () => {
  const path = join(repository, 'docs/guides/shop/shop.env');
  const text = readFileSync(path, 'utf8');

  it('are the same for sh and for node --env-file', () => {
    const exported = execFileSync('/bin/sh', ['-c', 'set -a; . "$0"; /usr/bin/env', path], { env: {}, encoding: 'utf8' });
    const lines = Object.entries(parseEnv(text)).map(([name, value]) => `${name}=${String(value)}`);
    expect(lines).to.have.length(text.match(/^\w+=/gm)?.length ?? 0);
    expect(exported.split('\n')).to.include.members(lines);
  });

  it('are refused with the quotes that docker run --env-file keeps', () => {
    const [, OIDC_AUTHORIZATION_PARAMS] = /^OIDC_AUTHORIZATION_PARAMS=(.*)/m.exec(text) ?? [];
    expect(accessSettings.safeParse({ OIDC_AUTHORIZATION_PARAMS }).error?.message).to.include('remove the quotes');
  });
});
