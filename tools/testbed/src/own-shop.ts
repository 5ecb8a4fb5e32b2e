import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repository } from './releases/records.js';

type Tarballs = Readonly<Record<string, string>>;

interface ProjectScript {
  readonly createProject: (folder: string, tarballs: Tarballs) => void;
}

/** Creates the project that `npm run new` creates, but from the result of `packPackages`. It installs nothing. */
export const createOwnShop = async (folder: string, tarballs: Tarballs): Promise<void> => {
  const script = pathToFileURL(join(repository, 'scripts/project/project.mjs'));
  const { createProject } = (await import(script.href)) as ProjectScript;
  createProject(folder, tarballs);
};
