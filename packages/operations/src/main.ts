#!/usr/bin/env node
import { runConsole } from './shop/program.js';

await runConsole();
