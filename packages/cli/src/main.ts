#!/usr/bin/env node
import { processTerminal } from '@ordermill/console/cli';
import { run } from './program.js';

const terminal = processTerminal();
// The standalone accepts this token unless it is given others, so a development shop needs no settings on either side.
const defaults = terminal.env['NODE_ENV'] === 'production' ? {} : { AUTH_STATIC_TOKENS: 'thisisanadmintoken=admin:admin' };

process.exitCode = await run(process.argv.slice(2), { ...terminal, env: { ...defaults, ...terminal.env } });
