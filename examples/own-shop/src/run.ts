// Runs one service as a process of its own, on RabbitMQ: node dist/src/run.js NAME [--migrate | --revert]
import { runGateway } from '@ordermill/gateway';
import { runConsole } from '@ordermill/operations';
import { runService } from '@ordermill/service-kit';
import { withBuiltIn } from './modules.js';
import { services, shopSettings, useDefaults } from './services.js';

useDefaults(shopSettings);

// The runners read the remaining arguments themselves.
const [name = ''] = process.argv.splice(2, 1);
const modules = withBuiltIn(services);
const module = modules.get(name);

if (module) await runService(module);
if (name === 'gateway') await runGateway();
if (name === 'operations') await runConsole();

const names = [...modules.keys(), 'gateway', 'operations'];
const usage = `Pass the name of a service: ${names.join(', ')}`;
if (name === '--help' || name === '-h') {
  console.log(usage);
  process.exit(0);
}
console.error(usage);
process.exit(1);
