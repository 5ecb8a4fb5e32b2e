import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const repository = fileURLToPath(new URL('../../../../../', import.meta.url));

/** Has one folder for each release, and the checksums of their files. */
export const recordsDirectory = join(repository, 'tools/testbed/test/releases/records');

const checksums = 'SHA256SUMS';
export const archiveName = 'packages.tar.gz';

/** Adds the record of a release. Throws if the release has one. */
export const addRecord = (directory: string, release: string, files: Readonly<Record<string, string | Buffer>>): void => {
  if (!/^\w[\w.+-]*$/.test(release)) throw new Error(`"${release}" is not a version or a commit`);
  if (existsSync(join(directory, release)) || listedIn(directory).some((line) => line.includes(`  ${release}/`)))
    throw new Error(`The release ${release} has a record, which never changes. Raise the version first.`);
  mkdirSync(join(directory, release), { recursive: true });
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(directory, release, name), content);
    appendFileSync(join(directory, checksums), `${checksumOf(directory, `${release}/${name}`)}\n`);
  }
};

/** The files that were changed, added or removed after their release. */
export const changedRecords = (directory: string): readonly string[] => {
  const listed = listedIn(directory);
  const found = readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => readdirSync(join(directory, name)).map((file) => checksumOf(directory, `${name}/${file}`)));
  const differing = [...listed, ...found].filter((line) => !listed.includes(line) || !found.includes(line));
  return [...new Set(differing.map(pathIn))];
};

/** The releases whose record has this file, oldest first. */
export const releasesWith = (file: string): readonly string[] =>
  listedIn(recordsDirectory)
    .map(pathIn)
    .filter((path) => path.endsWith(`/${file}`))
    .map((path) => path.slice(0, -file.length - 1));

const listedIn = (directory: string): readonly string[] =>
  existsSync(join(directory, checksums)) ? readFileSync(join(directory, checksums), 'utf8').trim().split('\n') : [];

const pathIn = (line: string): string => line.replace(/^\w+ +/, '');

/** A line as `sha256sum` writes it. */
const checksumOf = (directory: string, path: string): string => {
  const content = readFileSync(join(directory, path));
  return `${createHash('sha256').update(content).digest('hex')}  ${path}`;
};

const unpacked = new Map<string, string>();

/** Unpacks the record of a release, once. */
export const unpackRelease = (release: string): string => {
  const checkout = unpacked.get(release) ?? unpack(readFileSync(join(recordsDirectory, release, archiveName)));
  unpacked.set(release, checkout);
  return checkout;
};

/**
 * Returns a folder that is like a built checkout, until this process ends. It lies inside the repository, so that its packages find their
 * dependencies.
 */
export const unpack = (archive: Buffer): string => {
  mkdirSync(join(repository, '.artifacts'), { recursive: true });
  const checkout = mkdtempSync(join(repository, '.artifacts', 'release-'));
  process.once('exit', () => rmSync(checkout, { recursive: true, force: true }));
  execFileSync('tar', ['-xzf', '-', '-C', checkout], { input: archive });
  mkdirSync(join(checkout, 'node_modules'));
  symlinkSync(join(checkout, 'packages'), join(checkout, 'node_modules/@ordermill'), 'junction');
  return checkout;
};
