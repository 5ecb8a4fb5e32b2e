#!/usr/bin/env node
import { runDemo } from './demo/demo.js';
import { runStandalone } from './standalone.js';

if (process.argv.includes('--demo')) await runDemo();
else await runStandalone();
