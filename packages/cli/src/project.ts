// Every process of a project starts through this file, so it imports none of our packages.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * The folder of the team's own shop, if this command runs in one or is installed in one. The second case matters because a process manager
 * may start the command in any folder.
 */
export const findProject = (): string | undefined => {
  const [installedIn = '', ...inside] = (process.argv[1] ?? '').split(`${sep}node_modules${sep}`);
  return findProjectAround(process.cwd()) ?? (inside.length > 0 ? findProjectAround(installedIn) : undefined);
};

/** Runs the project's compiled entry file in this process, so that signals and the exit code need no forwarding. */
export const startProject = async (project: string, args: readonly string[]): Promise<void> => {
  const [first] = args;
  const hasName = first !== undefined && !first.startsWith('-');
  if (args.includes('--demo')) refuse(`--demo would run the built-in shop without the code of the project in ${project}`);
  if (!hasName && !args.includes('--rabbitmq') && !['', '--migrate', '--revert'].includes(args.join(' ')))
    refuse(`unexpected "${args.join(' ')}". Usage: ordermill start [NAME] [--migrate | --revert | --rabbitmq]`);

  const name = hasName ? 'run' : 'main';
  const entry = join(project, `dist/src/${name}.js`);
  if (!existsSync(entry)) {
    const advice = existsSync(join(project, `src/${name}.ts`))
      ? 'Build the project first: npm run build'
      : `Start your file that calls ${hasName ? 'runOneService' : 'runStandalone'} with node instead`;
    refuse(`${project} is a shop of your own, because it depends on @ordermill/standalone, but ${entry} is missing. ${advice}`);
  }
  // As with `npm start`, the embedded database is in the project's folder, wherever the command was typed.
  const dataDir = process.env['DATA_DIR']?.trim();
  if (dataDir) process.env['DATA_DIR'] = resolve(dataDir);
  process.chdir(project);
  process.argv.splice(1, Infinity, entry, ...args);
  process.setSourceMapsEnabled(true);
  await import(pathToFileURL(entry).href);
};

/** The settings that a project has in its code. Unless they are required, a missing or broken build must not stop a nightly backup. */
export const readProjectSettings = async ({
  isRequired,
}: {
  readonly isRequired: boolean;
}): Promise<Readonly<Record<string, string>>> => {
  const project = findProject();
  if (project === undefined) return {};
  const file = join(project, 'dist/src/services.js');
  if (!existsSync(file)) {
    if (!existsSync(join(project, 'src/services.ts'))) return {};
    if (isRequired) refuse(`${file} is missing. Build the project first: npm run build`);
    process.stderr.write(`ordermill: continuing without the project's settings, because ${file} is missing\n`);
    return {};
  }
  try {
    const { shopSettings } = (await import(pathToFileURL(file).href)) as { shopSettings?: Record<string, string> };
    return shopSettings ?? {};
  } catch (error) {
    if (isRequired) throw error;
    process.stderr.write(`ordermill: continuing without the settings in ${file}: ${String(error)}\n`);
    return {};
  }
};

/** The nearest package.json that depends on us decides, so that a project's subfolders may have packages of their own. */
const findProjectAround = (folder: string): string | undefined => {
  const manifest = join(folder, 'package.json');
  const { name, dependencies, devDependencies } = readManifest(manifest);
  if (dependencies?.[standalone] !== undefined) return folder;
  // Other programs can need the shop for their tests alone.
  if (devDependencies?.[standalone] !== undefined && existsSync(join(folder, 'src/services.ts'))) return folder;
  if (name === 'ordermill' || dependencies?.['ordermill'] !== undefined) return undefined;
  return dirname(folder) === folder ? undefined : findProjectAround(dirname(folder));
};

const standalone = '@ordermill/standalone';

interface Manifest {
  readonly name?: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const readManifest = (manifest: string): Manifest => {
  if (!existsSync(manifest)) return {};
  try {
    // Trimming removes a byte-order mark, which npm accepts.
    const text = readFileSync(manifest, 'utf8').trim();
    // A malformed file that has nothing to do with us must not stop the built-in shop.
    return text.includes('ordermill') ? (JSON.parse(text) as Manifest) : {};
  } catch (error) {
    return refuse(`cannot tell whether this is a shop of your own, because ${manifest} cannot be read: ${String(error)}`);
  }
};

const refuse = (reason: string): never => {
  process.stderr.write(`ordermill: ${reason}\n`);
  return process.exit(1);
};
