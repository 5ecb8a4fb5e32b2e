// Writes a migration for the changes to a service's entities: npm run db:generate -- SERVICE NAME
import { generateMigration } from '@ordermill/standalone/project';
import { services } from './services.js';

await generateMigration({ services });
