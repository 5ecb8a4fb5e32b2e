import { join } from 'node:path';
import { outputOf, succeeds } from './commands.js';
import { repository } from './releases/records.js';

/** The official images that the Dockerfile, Docker Compose and the chart name. */
export const baseImages = { base: 'node:24-slim', postgres: 'postgres:18', rabbitmq: 'rabbitmq:4.3' };

/** Begins the names of the replacements, so that they never hide the official images in an engine. */
export const replacementPrefix = 'ordermill-test/';

export const hasImage = (image: string): Promise<boolean> => succeeds(outputOf('docker', ['image', 'inspect', image]));

/** Pulls the official images. Without a registry, builds replacements from Debian's packages, and resolves with the prefix of their names. */
export const provideBaseImages = async (): Promise<string> => {
  for (const image of Object.values(baseImages)) {
    if ((await hasImage(image)) || (await succeeds(outputOf('docker', ['pull', '--quiet', image])))) continue;
    await outputOf(join(repository, 'tools/testbed/src/debian-images.sh'), [replacementPrefix]);
    return replacementPrefix;
  }
  return '';
};
