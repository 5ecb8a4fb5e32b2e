import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { programOrSkip, requireProgram } from '../src/index.js';

const cwd = fileURLToPath(new URL('../../../../docker/prometheus', import.meta.url));
const promtool = (...args: readonly string[]) => promisify(execFile)(requireProgram('promtool'), args, { cwd });

describe('The alerts for Prometheus', () => {
  before(function () {
    programOrSkip(this, 'promtool');
  });

  it('are valid', () => promtool('check', 'config', 'prometheus.yaml'));

  it('fire for the service that has the problem, and for no other', () => promtool('test', 'rules', 'alerts.test.yaml'));
});
