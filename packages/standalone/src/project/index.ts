// The commands of a project from `npm run new`. Every process of such a project imports this entry, so the cores, the gateway, the
// console and the embedded PostgreSQL are loaded only on demand.
export { generateMigration } from './generate-migration.js';
export { type AllServicesOptions, runAllServices } from './run-all-services.js';
export { runOneService } from './run-one-service.js';
export { type ProjectOptions, useDefaults } from './settings.js';
