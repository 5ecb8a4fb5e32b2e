import { join } from 'node:path';
import { expect } from 'chai';
import { baseImages, provideBaseImages } from '../../src/base-images.js';
import { type DockerEngine, repository } from '../../src/index.js';
import { docker, startEngineOrSkip } from './compose.js';

describe('The image of the command line', function () {
  this.timeout(2_400_000); // building the images may take long on the first run
  let engine: DockerEngine | undefined;

  before(async function () {
    engine = await startEngineOrSkip(this);
  });
  after(() => engine?.stop());

  it('runs on a read-only file system', async () => {
    const image = 'ordermill-test/cli';
    const base = (await provideBaseImages()) + baseImages.base;
    const settings = ['SERVICE=cli', `BASE=${base}`].flatMap((setting) => ['--build-arg', setting]);
    await docker('build', '--file', join(repository, 'docker/Dockerfile'), ...settings, '--tag', image, repository);
    expect(await docker('run', '--rm', '--read-only', image, '--help')).to.include('dead-letters');
  });
});
