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
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import { guard } from '../guard.js';

export const repository = fileURLToPath(new URL('../../../../../', import.meta.url));

/** Has one folder for each release, with its dumps and its page on upgrading. The last release's folder also has its record. */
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

/** The text of a file of a release, such as `openapi.json` or `dumps/shop.sql`. */
export const readRecord = (release: string, name: string): string => readStored(join(recordsDirectory, release, name)).toString();

/** Adds a file, given as `RELEASE/NAME`, and its checksum. */
export const addFile = (directory: string, path: string, content: string | Buffer): void => {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeStored(join(directory, path), content);
  appendFileSync(join(directory, checksums), `${checksumOf(directory, path)}\n`);
};

/** Adds the record of a release, and deletes the previous release's record. Throws if the release is known already. */
export const addRecord = (directory: string, release: string, files: Readonly<Record<string, string | Buffer>>): void => {
  if (!/^\w[\w.+-]*$/.test(release)) throw new Error(`"${release}" is not a version or a commit`);
  const lines = listedIn(directory);
  if (existsSync(join(directory, release)) || lines.some((line) => line.includes(`  ${release}/`)))
    throw new Error(`The release ${release} has a record, which never changes. Raise the version first.`);
  const dumps = lines.filter((line) => line.includes('/dumps/'));
  for (const path of lines.filter((line) => !dumps.includes(line)).map(pathIn)) {
    if (!dumps.some((line) => line.includes(`  ${dirname(path)}/`)))
      throw new Error(`Write the dumps of ${dirname(path)} first, because that needs its record. See tools/releases/README.md.`);
    rmSync(join(directory, storedPathOf(path)));
  }
  writeFileSync(join(directory, checksums), dumps.map((line) => `${line}\n`).join(''));
  for (const [name, content] of Object.entries(files)) addFile(directory, `${release}/${name}`, content);
};

/** The stored files that were changed, added or removed without their checksum. A page on upgrading has none, because it may be corrected. */
export const changedRecords = (directory: string): readonly string[] => {
  const listed = new Map(listedIn(directory).map((line) => [storedPathOf(pathIn(line)), line]));
  const found = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (path) => path.includes('/') && !path.endsWith('/dumps') && !path.endsWith('/upgrading.md'),
  );
  const isAsReleased = (path: string): boolean => {
    const line = listed.get(path);
    return line !== undefined && found.includes(path) && line === checksumOf(directory, pathIn(line));
  };
  return [...new Set([...listed.keys(), ...found])].filter((path) => !isAsReleased(path));
};

/** The releases that have this file, oldest first. */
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

/** The only release that has a record, and whose instances may run beside this version. */
export const lastRelease: string = releasesWith(archiveName).at(-1) ?? '';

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
