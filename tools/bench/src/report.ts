import type { BenchReport } from './run.js';
import type { Check } from './statistics.js';

/** A table with more results per contender would not fit on a page. */
const maxColumns = 4;

/**
 * Replaces the tables of a report's suites in the text of a page. Other suites, and those that have failed, keep theirs. Each table
 * remembers its conditions in a comment, and the block `conditions` lists them.
 */
export const updateDocument = (text: string, { conditions, results }: BenchReport): string => {
  let updated = text;
  for (const { suite, checks, error } of results)
    if (error === undefined)
      updated = replaceBlock(
        updated,
        suite,
        `: ${conditions}`,
        buildTables(checks.filter(({ isUnpublished }) => !isUnpublished)),
      );
  const runs = new Map<string, string[]>();
  for (const [, suite = '', run = ''] of updated.matchAll(/<!-- ([\w-]+): (.*) -->/g))
    runs.set(run, [...(runs.get(run) ?? []), suite]);
  const lines = [...runs].map(([run, suites]) => (runs.size === 1 ? run : `- ${suites.join(', ')}: ${run}`));
  return replaceBlock(updated, 'conditions', '', lines.join('\n'));
};

/** Whether a page has a place for the tables of this suite. */
export const hasBlock = (text: string, suite: string): boolean => blockOf(suite).test(text);

/** First a row for each contender, and then a row for each other result. */
const buildTables = (checks: readonly Check[]): string => {
  const measured = checks.filter(({ contender }) => contender !== undefined);
  const contenders = [...new Set(measured.map(({ contender = '' }) => contender))];
  const units = [...new Set(measured.map(({ unit }) => unit))];
  const cellOf = (contender: string, unit: string): string =>
    measured.find((check) => check.contender === contender && check.unit === unit)?.shown ?? '';

  const tables: string[] = [];
  for (let first = 0; first < units.length; first += maxColumns) {
    const columns = units.slice(first, first + maxColumns);
    const rows = contenders.map((contender) => [contender, ...columns.map((unit) => cellOf(contender, unit))]);
    tables.push(buildTable([['contender', ...columns], ['---', ...columns.map(() => '---:')], ...rows]));
  }
  const others = checks.filter(({ contender }) => contender === undefined).map(({ shown, unit }) => [shown, unit]);
  if (others.length > 0) tables.push(buildTable([['result', 'meaning'], ['---:', '---'], ...others]));
  return tables.join('\n\n');
};

const buildTable = (rows: readonly (readonly string[])[]): string => rows.map((cells) => `| ${cells.join(' | ')} |`).join('\n');

const blockOf = (name: string): RegExp => new RegExp(`<!-- ${name}[: ].*?<!-- end -->`, 's');

const replaceBlock = (text: string, name: string, note: string, content: string): string => {
  if (!hasBlock(text, name)) throw new Error(`The page must contain "<!-- ${name} -->" and "<!-- end -->"`);
  return text.replace(blockOf(name), () => `<!-- ${name}${note} -->\n\n${content}\n\n<!-- end -->`);
};
