#!/usr/bin/env node
import { runDemo } from './demo/demo.js';
import { isAskedForHelp, runStandalone } from './standalone.js';

if (process.argv.includes('--demo') && !isAskedForHelp() && !process.argv.includes('--rabbitmq')) await runDemo();
else await runStandalone();
