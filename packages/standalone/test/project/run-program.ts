// The `run.ts` of a project with one added service. It fails if it imports a package that matches REFUSED_IMPORTS.
import { register } from 'node:module';

const hook = `export const resolve = (name, context, next) => {
  if (/${process.env['REFUSED_IMPORTS']}/.test(name)) throw new Error('imported ' + name);
  return next(name, context);
};`;
if (process.env['REFUSED_IMPORTS']) register(`data:text/javascript,${encodeURIComponent(hook)}`);

// Static imports would be resolved before the hook is registered.
const { defineTypeOrmService } = await import('@ordermill/service-kit');
const { runOneService } = await import('../../src/project/index.js');

const giftCards = defineTypeOrmService({ name: 'gift-cards', adapters: () => undefined });
await runOneService({ services: [giftCards] });
