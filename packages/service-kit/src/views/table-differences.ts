import { isDeepStrictEqual } from 'node:util';
import pg from 'pg';
import type { TablePart } from './table-parts.js';

/**
 * When the copy gets a property. Properties set at the `start` decide how rows are stored or analyzed. All others wait for the `swap`, so that nobody
 * can read the unfinished copy, and so that they are the newest.
 */
export type Stage = 'start' | 'swap';

export interface Difference {
  readonly label: string;
  /** Undefined if we know no way to give the copy this part or property. */
  readonly fix: { readonly stage: Stage; readonly statement: string } | undefined;
}

/** Lists how a copy differs from a table, with the fixes in the order in which they must run. */
export const listDifferences = (original: readonly TablePart[], copy: readonly TablePart[]): readonly Difference[] => {
  const table = copy.find(({ kind }) => kind === 'table')?.identity ?? '';
  const differences = original.flatMap((wanted): readonly Difference[] => {
    const part = copy.find(({ key }) => key === wanted.key);
    if (part) return compareProperties({ wanted, part, table });
    if (wanted.kind !== 'publication') return [{ label: wanted.label, fix: undefined }];
    return [{ label: wanted.label, fix: { stage: 'swap', statement: addToPublication(wanted, table) } }];
  });
  const surplus = copy.filter((part) => !original.some(({ key }) => key === part.key));
  return [...differences, ...surplus.map(({ label }) => ({ label: `the absence of ${label}`, fix: undefined }))];
};

interface Pair {
  readonly wanted: TablePart;
  /** Its counterpart in the copy. */
  readonly part: TablePart;
  /** The name of the copy. */
  readonly table: string;
}

const compareProperties = (pair: Pair): readonly Difference[] => {
  const { wanted, part } = pair;
  const names = new Set([...Object.keys(setters), ...Object.keys(wanted.properties)]);
  const different = [...names].filter((name) => !isDeepStrictEqual(wanted.properties[name], part.properties[name]));
  return different.map((name) => {
    const setter = setters[name];
    const fix = setter && { stage: setter.stage, statement: setter.write(wanted.properties[name] as never, pair) };
    return { label: `${name} of ${wanted.label}`, fix };
  });
};

interface Setter {
  readonly stage: Stage;
  /** Returns SQL that gives the part this value. It may be empty if another setter does that. */
  readonly write: (value: never, pair: Pair) => string;
}

const atStart = (write: Setter['write']): Setter => ({ stage: 'start', write });
const atSwap = (write: Setter['write']): Setter => ({ stage: 'swap', write });

const replicaIdentities: Readonly<Record<string, string>> = { d: 'default', f: 'full', n: 'nothing' };

/** The properties that `create table … (like … including all)` does not copy, or that may change while the copy is filled. */
const setters: Readonly<Record<string, Setter>> = {
  relpersistence: atStart((value: string, { table }) => `alter table ${table} set ${value === 'u' ? 'unlogged' : 'logged'}`),
  reltablespace: atStart((name: string, { part }) => `alter ${part.kind} ${part.identity} set tablespace ${name}`),
  reloptions: atStart((options: string[], { table }) => `alter table ${table} set (${listOptions(options)})`),
  attoptions: atStart(
    (options: string[], { part, table }) => `alter table ${table} alter ${part.name} set (${listOptions(options)})`,
  ),
  attstattarget: atStart(
    (target: number | null, { part, table }) => `alter table ${table} alter ${part.name} set statistics ${target ?? -1}`,
  ),
  statisticsTargets: atStart((targets: number[], { part }) =>
    targets
      .map((target, index) => (target < 0 ? '' : `alter index ${part.identity} alter ${index + 1} set statistics ${target};`))
      .join(''),
  ),
  stxstattarget: atStart((target: number | null, { part }) => `alter statistics ${part.identity} set statistics ${target ?? -1}`),

  comment: atSwap(
    (text: string | null, { part }) =>
      `comment on ${part.kind} ${part.identity} is ${text === null ? 'null' : pg.escapeLiteral(text)}`,
  ),
  relowner: atSwap((role: string, { table }) => `alter table ${table} owner to ${role}`),
  privileges: atSwap((privileges: Privilege[], pair) => replacePrivileges(privileges, pair)),
  relrowsecurity: atSwap((isOn: boolean, { table }) => `alter table ${table} ${isOn ? 'enable' : 'disable'} row level security`),
  relforcerowsecurity: atSwap(
    (isOn: boolean, { table }) => `alter table ${table} ${isOn ? 'force' : 'no force'} row level security`,
  ),
  relreplident: atSwap((code: string, { table }) =>
    code === 'i' ? '' : `alter table ${table} replica identity ${replicaIdentities[code]}`,
  ),
  indisreplident: atSwap((isOn: boolean, { part, table }) =>
    isOn ? `alter table ${table} replica identity using index ${part.name}` : '',
  ),
  indisclustered: atSwap((isOn: boolean, { part, table }) => (isOn ? `alter table ${table} cluster on ${part.name}` : '')),
  stxowner: atSwap((role: string, { part }) => `alter statistics ${part.identity} owner to ${role}`),
  // This one comes last, because it changes the part's identity.
  stxnamespace: atSwap((schema: string, { part }) => `alter statistics ${part.identity} set schema ${schema}`),
};

/** The catalog has each option as `name=value`. */
const listOptions = (options: readonly string[]): string =>
  options.map((option) => option.replace(/(?<==).*/s, (value) => pg.escapeLiteral(value))).join(', ');

interface Privilege {
  readonly type: string;
  readonly column: string | null;
  readonly grantee: string;
  readonly isGrantable: boolean;
}

/** The roles that have a privilege on a table or on one of its columns. */
export const listGrantees = (table: TablePart): readonly string[] => [
  ...new Set((table.properties['privileges'] as Privilege[]).map(({ grantee }) => grantee)),
];

const replacePrivileges = (privileges: readonly Privilege[], { wanted, part, table }: Pair): string => {
  const grants = privileges.map(({ type, column, grantee, isGrantable }) => {
    const privilege = column === null ? type : `${type} (${column})`;
    return `grant ${privilege} on ${table} to ${grantee}${isGrantable ? ' with grant option' : ''}`;
  });
  // By now, the copy has the table's owner, who has taken over the privileges of its creator.
  const roles = [wanted.properties['relowner'] as string, ...listGrantees(part)];
  return [`revoke all on ${table} from ${roles.join(', ')} cascade`, ...grants].join('; ');
};

const addToPublication = ({ name, properties }: TablePart, table: string): string => {
  const { columns, filter } = properties as { readonly columns: string[] | null; readonly filter: string | null };
  const list = columns ? ` (${columns.map((column) => pg.escapeIdentifier(column)).join(', ')})` : '';
  return `alter publication ${name} add table ${table}${list}${filter ? ` where (${filter})` : ''}`;
};
