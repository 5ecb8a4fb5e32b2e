#!/usr/bin/env node
// Implements `exec node FILE ARGUMENTS` for the scripts in the root's package.json. npm runs them in a shell, which would receive the signals instead of
// the program; `exec` replaces this shell. Yarn's own shell has no `exec`, and finds this file instead.
// It is in this package so that it is not installed with `ordermill`.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const [, file, ...args] = process.argv.slice(2);
const program = resolve(file);
process.argv = [process.execPath, program, ...args];
await import(pathToFileURL(program).href);
