// Runs one service as a process of its own, on RabbitMQ: node dist/src/run.js NAME [--migrate | --revert]
import { eventStoreModule } from '@ordermill/event-store-core';
import { runGateway } from '@ordermill/gateway';
import { runConsole } from '@ordermill/operations';
import { orderModule } from '@ordermill/order-core';
import { runService } from '@ordermill/service-kit';
import { services, shopSettings, useDefaults } from './services.js';

useDefaults(shopSettings);

// The runners read the remaining arguments themselves.
const [name] = process.argv.splice(2, 1);
const modules = [orderModule, eventStoreModule, ...services];
const module = modules.find((candidate) => candidate.name === name);

if (module) await runService(module);
if (name === 'gateway') await runGateway();
if (name === 'operations') await runConsole();

const names = [...modules.map((each) => each.name), 'gateway', 'operations'];
console.error(`Pass the name of a service: ${names.join(', ')}`);
process.exit(1);
