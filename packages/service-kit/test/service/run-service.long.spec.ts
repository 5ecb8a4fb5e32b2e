import { expect } from 'chai';
import { startProgram } from '../support/program.js';

const env = {
  PORT: '0',
  DATABASE_URL: 'postgres://user:hunter2@127.0.0.1:1/postgres',
  AMQP_URL: 'amqp://127.0.0.1:1',
  AUTH_STATIC_TOKENS: 'token=demo',
};

describe('A runner', function () {
  this.timeout(60_000); // the tests start whole programs
  it('is live, not ready and answers 503 while it waits for its database, and ends with 0 when asked to, twice', async () => {
    const { child, exited, says, output } = startProgram('lonely-service.js', env);
    const url = `http://127.0.0.1:${await says(/"port":(\d+)/)}`;
    await says(/waiting for the database/);
    expect((await fetch(`${url}/health/live`)).status).to.equal(200);
    const ready = await fetch(`${url}/health/ready`);
    expect([ready.status, await ready.json()]).to.deep.equal([503, { status: 'unavailable', checks: { service: 'starting' } }]);
    // Prometheus reports a program whose metrics it cannot read.
    for (const path of ['/api/orders', '/metrics']) {
      const answer = await fetch(url + path);
      expect([answer.status, answer.headers.has('retry-after')]).to.deep.equal([503, true]);
      expect(answer.headers.get('connection')).to.equal('close');
    }
    child.kill('SIGTERM');
    child.kill('SIGINT');
    expect(await exited).to.equal(0);
    expect(output()).to.not.contain('hunter2').and.to.not.contain('request failed');
  });

  it('says which server it waits for before it migrates, and how to get one', async () => {
    const { child, exited, says, output } = startProgram('lonely-service.js', env, '--migrate');
    await says(/waiting for the database/);
    child.kill('SIGTERM');
    expect(await exited).to.equal(1);
    expect(output()).to.contain('runs at 127.0.0.1:1, or set DATABASE_URL').and.to.not.contain('hunter2');
  });

  it('waits for a certificate file that does not exist yet, and does not advise npm start in production', async () => {
    const settings = { NODE_ENV: 'production', DATABASE_URL: 'postgres://shop@127.0.0.1:1/shop?sslrootcert=/missing.pem' };
    const { child, exited, says, output } = startProgram('lonely-service.js', settings, '--migrate');
    await says(/waiting for the database/);
    child.kill('SIGTERM');
    await exited;
    expect(output()).to.contain('runs at 127.0.0.1:1,').and.to.not.contain('npm start');
  });

  it('names every bad variable, its module’s too, and exits with 1 before it does anything', async () => {
    const { exited, output } = startProgram('lonely-service.js', { PORT: 'x', SOME_NUMBER: 'y', AUTH_STATIC_TOKENS: 't=u' });
    expect(await exited).to.equal(1);
    expect(
      output()
        .split('\n')
        .map((line) => line.trim().split(':')[0]),
    ).to.deep.equal(['The configuration is not valid', 'PORT', 'DATABASE_URL', 'AMQP_URL', 'SOME_NUMBER', '']);
  });

  it('does not revert the database when it is asked for help', async () => {
    const { exited, output } = startProgram('lonely-service.js', env, '--revert', '--help');
    expect(await exited).to.equal(0);
    expect(output()).to.match(/^Runs the service/);
  });

  it('does not revert the database when it gets an unknown option too', async () => {
    const { exited, output } = startProgram('lonely-service.js', env, '--revert', '--dry-run');
    expect(await exited).to.equal(1);
    expect(output()).to.match(/^Pass no options/);
  });

  it('names the port that is in use, and exits with 1', async () => {
    const first = startProgram('lonely-service.js', env);
    const port = await first.says(/"port":(\d+)/);
    const second = startProgram('lonely-service.js', { ...env, PORT: port });
    expect(await second.exited).to.equal(1);
    expect(second.output())
      .to.contain(`PORT: must be a free port; ${port} is in use on 127.0.0.1`)
      .and.to.not.match(/^ +at /m);
    first.child.kill('SIGTERM');
    expect(await first.exited).to.equal(0);
  });

  it('ends with 0 when its terminal is closed, although it can write no more', async () => {
    const { child, exited, says } = startProgram('lonely-service.js', env);
    await says(/waiting for the database/);
    child.stdout.destroy();
    child.stderr.destroy();
    child.kill('SIGHUP');
    expect(await exited).to.equal(0);
  });
});
