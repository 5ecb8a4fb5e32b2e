import { rmSync, writeFileSync } from 'node:fs';

/** Writes a file for `node --env-file`, which only its owner can read. */
export const writeEnvFile = (path: string, variables: Readonly<Record<string, string>>): void => {
  const lines = Object.entries(variables).map(([name, value]) => {
    // That format has no escapes, so a value needs a kind of quote that it does not contain.
    const quote = /^$|[\s#'"`]/.test(value) ? (["'", '`'].find((each) => !value.includes(each)) ?? '"') : '';
    return `${name}=${quote}${value}${quote}\n`;
  });
  rmSync(path, { force: true }); // an existing file would keep its mode
  writeFileSync(path, lines.join(''), { mode: 0o600 });
};
