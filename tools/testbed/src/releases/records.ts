import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import { guard } from '../guard.js';

export const repository = fileURLToPath(new URL('../../../../../', import.meta.url));

/** Has one folder for each release, with its record, its dumps and its page on upgrading, and the checksums of the records. */
export const recordsDirectory = join(repository, 'tools/releases');

const checksums = 'SHA256SUMS';
export const archiveName = 'packages.tar.gz';

/** Texts are stored compressed, as `NAME.gz`, so that no search of the repository finds them. The archive is compressed already. */
const isText = (path: string): boolean => !path.endsWith(archiveName);

const storedPathOf = (path: string): string => (isText(path) ? `${path}.gz` : path);

const writeStored = (path: string, content: string | Buffer): void =>
  writeFileSync(storedPathOf(path), isText(path) ? gzipSync(content, { level: 9 }) : content);

const readStored = (path: string): Buffer => {
  const stored = readFileSync(storedPathOf(path));
  return isText(path) ? gunzipSync(stored) : stored;
};

/** The text of a file in the record of a release, such as `openapi.json`. */
export const readRecord = (release: string, name: string): string => readStored(join(recordsDirectory, release, name)).toString();

/** Adds the record of a release. Throws if the release has one. */
export const addRecord = (directory: string, release: string, files: Readonly<Record<string, string | Buffer>>): void => {
  if (!/^\w[\w.+-]*$/.test(release)) throw new Error(`"${release}" is not a version or a commit`);
  if (existsSync(join(directory, release)) || listedIn(directory).some((line) => line.includes(`  ${release}/`)))
    throw new Error(`The release ${release} has a record, which never changes. Raise the version first.`);
  mkdirSync(join(directory, release), { recursive: true });
  for (const [name, content] of Object.entries(files)) {
    writeStored(join(directory, release, name), content);
    appendFileSync(join(directory, checksums), `${checksumOf(directory, `${release}/${name}`)}\n`);
  }
};

/**
 * The stored files that were changed, added or removed after their release. The dumps and the page on upgrading are no part of a record,
 * because dumps follow their scenarios, and the page is written once the next release exists.
 */
export const changedRecords = (directory: string): readonly string[] => {
  const listed = new Map(listedIn(directory).map((line) => [storedPathOf(pathIn(line)), line]));
  const found = readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => readdirSync(join(directory, name)).map((file) => `${name}/${file}`))
    .filter((path) => !path.endsWith('/dumps') && !path.endsWith('/upgrading.md'));
  const isAsReleased = (path: string): boolean => {
    const line = listed.get(path);
    return line !== undefined && found.includes(path) && line === checksumOf(directory, pathIn(line));
  };
  return [...new Set([...listed.keys(), ...found])].filter((path) => !isAsReleased(path));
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

/** A line as `sha256sum` writes it. A text is hashed uncompressed, as it was released. */
const checksumOf = (directory: string, path: string): string => {
  const content = readStored(join(directory, path));
  return `${createHash('sha256').update(content).digest('hex')}  ${path}`;
};

const unpacked = new Map<string, string>();

/** Unpacks the record of a release, once. */
export const unpackRelease = (release: string): string => {
  const checkout = unpacked.get(release) ?? unpack(readFileSync(join(recordsDirectory, release, archiveName)));
  unpacked.set(release, checkout);
  return checkout;
};

let scratch: string | undefined;

/** A folder inside the repository, which is deleted when this process ends. */
const createScratch = (): string => {
  mkdirSync(join(repository, '.artifacts'), { recursive: true });
  const folder = mkdtempSync(join(repository, '.artifacts', 'releases-'));
  // Deleting thousands of files in this process could delay its exit so long that the test runner suspects an open handle.
  guard(folder, { signal: 'KILL', keep: false });
  return folder;
};

/**
 * Returns a folder that is like a built checkout, until this process ends. It lies inside the repository, so that its packages find their
 * dependencies.
 */
export const unpack = (archive: Buffer): string => {
  scratch ??= createScratch();
  const checkout = mkdtempSync(join(scratch, 'release-'));
  execFileSync('tar', ['-xzf', '-', '-C', checkout], { input: archive });
  mkdirSync(join(checkout, 'node_modules'));
  symlinkSync(join(checkout, 'packages'), join(checkout, 'node_modules/@ordermill'), 'junction');
  return checkout;
};
