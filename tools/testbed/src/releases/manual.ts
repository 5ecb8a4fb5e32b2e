// The user docs and the examples of a release. What they show must keep working, and everything else may change.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The text of each file, by its path in the repository. */
export type Manual = Readonly<Record<string, string>>;

const userFiles = /^(?:README\.md|docs\/.+\.md|packages\/[^/]+\/README\.md|examples\/.+\.(?:md|m?[jt]s))$/;
const contributorFiles = /^docs\/(?:adr\/|guides\/contributing\/|architecture\.md)/;

export const manualOf = (checkout: string): Manual => {
  const paths = execFileSync('git', ['ls-files'], { cwd: checkout, encoding: 'utf8' }).split('\n');
  const forUsers = paths.filter((path) => userFiles.test(path) && !contributorFiles.test(path));
  return Object.fromEntries(forUsers.map((path) => [path, readFileSync(join(checkout, path), 'utf8')]));
};

const codeBlock = /^ *```(\w*)\n([^]*?)^ *```$/gm;

/** The TypeScript and JavaScript in the code blocks of a page. */
export const programsIn = (page: string): readonly string[] =>
  [...page.matchAll(codeBlock)].flatMap(([, language = '', code = '']) => (/^[jt]s$/.test(language) ? [code] : []));

/** The identifiers in the examples, and in the code of the pages. A constructor that is called there is listed as `new NAME`. */
export const namesShownIn = (manual: Manual): ReadonlySet<string> => {
  const code = Object.entries(manual)
    .flatMap(([path, text]) =>
      path.endsWith('.md') ? [...programsIn(text), ...(text.replaceAll(codeBlock, '').match(/`[^`]+`/g) ?? [])] : [text],
    )
    .join('\n');
  return new Set([...(code.match(/\w+/g) ?? []), ...(code.match(/\bnew \w+/g) ?? [])]);
};
