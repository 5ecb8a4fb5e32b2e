import { sqlFiles } from './functions/embedded.js';

// The folder `functions` has the present text of the library's database functions, and every migration ends by installing all of them. So a change
// to those files needs a new schema version, and the previous release must still work with the changed functions.

/** Splits a file into statements, because most clients send only one at a time. A statement ends with a semicolon at the end of a line. */
const splitStatements = (file: string): readonly string[] => {
  const statements: string[] = [];
  let lines: string[] = [];
  let isInBody = false;
  for (const line of file.split('\n')) {
    const isComment = line.startsWith('--');
    if (lines.length === 0 && (isComment || line === '')) continue;
    lines.push(line);
    if (line.split('$$').length === 2) isInBody = !isInBody;
    if (isInBody || !line.endsWith(';')) continue;
    statements.push(lines.join('\n').slice(0, -1));
    lines = [];
  }
  return statements;
};

/** The statements that create or replace the functions. These have the rights of their caller, so every role may call them. */
export const functionStatements = (): readonly string[] =>
  Object.values(sqlFiles).flatMap((file) => {
    const statements = splitStatements(file);
    const names = statements.flatMap((statement) => /^create or replace function ([\w.]+)/.exec(statement)?.[1] ?? []);
    return [...statements, `grant execute on function ${names.join(', ')} to public`];
  });
