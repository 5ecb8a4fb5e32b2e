import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { serviceNames } from '@ordermill/contracts/internal';
import { baseImages, hasImage, provideBaseImages } from './base-images.js';
import { outputOf, succeeds } from './commands.js';
import { createOwnShop } from './own-shop.js';
import { packPackages } from './pack.js';
import { readJson } from './releases/checkout.js';
import { repository } from './releases/records.js';
import { temporaryDirectory } from './servers.js';

/** The release from which the cluster test upgrades. */
export const previousRelease = { version: '0.11.0', commit: 'eb9e94252c2a39b722f4cfa4888f83d6cd82b531' };

export const currentVersion = (): string => (readJson(repository, 'lerna.json') as { readonly version: string }).version;

const programs = [...serviceNames.map((name) => `${name}-service`), 'webhook', 'operations', 'gateway'];

/** The image of examples/own-shop. */
export const ownShopImage = 'ordermill/own-shop:test';

/** The example brings its own payment and voucher services, and sends no webhooks. */
const besideOwnShop = programs.filter((program) => !['payment-service', 'voucher-service', 'webhook'].includes(program));

interface ChartImageOptions {
  /** The names of the cluster specs that will run. */
  readonly specs: readonly string[];
  /** Keeps the current version's images if the engine has them, even if the code has changed since. */
  readonly reuse: boolean;
  readonly report: (step: string) => void;
}

/** Puts every image that these specs run into the Docker engine. Resolves with their names. */
export const provideChartImages = async ({ specs, reuse, report }: ChartImageOptions): Promise<readonly string[]> => {
  const prefix = await provideBaseImages();
  const needed = specs.every((spec) => spec === 'own-shop') ? besideOwnShop : programs;
  const build = async (checkout: string, version: string, keepExisting: boolean): Promise<readonly string[]> => {
    const images: string[] = [];
    for (const program of needed) {
      const image = `ordermill/${program}:${version}`;
      images.push(image);
      if (keepExisting && (await hasImage(image))) continue;
      report(`building ${image}`);
      const settings = [`SERVICE=${program}`, `VERSION=${version}`, `BASE=${prefix}${baseImages.base}`];
      const options = ['--file', 'docker/Dockerfile', ...settings.flatMap((setting) => ['--build-arg', setting])];
      await outputOf('docker', ['build', ...options, '--tag', image, '.'], { cwd: checkout });
    }
    return images;
  };
  const images = [prefix + baseImages.postgres, prefix + baseImages.rabbitmq];
  // The code of a release never changes, so its images are built only once.
  if (specs.includes('upgrade'))
    images.push(...(await withPreviousRelease((checkout) => build(checkout, previousRelease.version, true))));
  images.push(...(await build(repository, currentVersion(), reuse)));
  if (!specs.includes('own-shop')) return images;
  if (!reuse || !(await hasImage(ownShopImage))) {
    report(`building ${ownShopImage}`);
    await buildOwnShop(prefix + baseImages.base);
  }
  return [...images, ownShopImage];
};

/** Creates the project as `npm run new` does, and builds it with its own Dockerfile. */
const buildOwnShop = async (base: string): Promise<void> => {
  const directory = await temporaryDirectory('ordermill-own-shop-');
  try {
    const project = join(directory, 'own-shop');
    await createOwnShop(project, await packPackages(join(directory, 'tarballs')));
    await outputOf('docker', ['build', '--build-arg', `BASE=${base}`, '--tag', ownShopImage, '.'], { cwd: project });
  } finally {
    await rm(directory, { recursive: true });
  }
};

/** Runs `work` with a temporary folder that has the sources of the previous release. */
const withPreviousRelease = async <Result>(work: (checkout: string) => Promise<Result>): Promise<Result> => {
  const { version, commit } = previousRelease;
  const git = (...args: readonly string[]): Promise<string> => outputOf('git', args, { cwd: repository });
  if (!(await succeeds(git('cat-file', '-e', commit))))
    throw new Error(`Git cannot find commit ${commit} of release ${version}. Use a clone with the whole history.`);
  const checkout = await temporaryDirectory('ordermill-release-');
  try {
    const archive = join(checkout, '.sources.tar');
    await git('archive', '--output', archive, commit);
    await outputOf('tar', ['-xf', archive], { cwd: checkout });
    return await work(checkout);
  } finally {
    await rm(checkout, { recursive: true });
  }
};
