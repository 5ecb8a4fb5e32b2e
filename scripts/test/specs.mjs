// @ts-check
// Chooses the specs of a step, and groups them into jobs.
import { readFileSync } from 'node:fs';
import { dirname, relative, sep } from 'node:path';
import { root } from '../shared/checkout.mjs';
import { secondsOf } from './durations.mjs';
import { needsOfFolders } from './folders.mjs';
import { levelOf, needsServers } from './selection.mjs';

/** @typedef {{ specs: string[], grep?: string | undefined, isNarrowed: boolean }} Selection */

/**
 * Whether a step runs a spec. A level runs its own specs, and four further steps repeat specs in another way.
 * @type {(step: string, spec: string) => boolean}
 */
const belongsTo = (step, spec) => {
  const level = levelOf(spec);
  if (step === 'properties') return level === 'unit' && readFileSync(spec, 'utf8').includes('propertyRuns(');
  if (step === 'layouts') return (level === 'e2e' || level === 'long') && needsOfFolders[folderOf(spec)]?.layout !== undefined;
  if (step === 'versions') return level !== 'release' && (dependsOnPostgres(spec) || dependsOnRabbitmq(spec));
  if (step === 'newest') return level !== 'release' && needsServers(level) && dependsOnPostgres(spec);
  return level === step;
};

/**
 * The specs of the library, the services' own SQL, the rebuild, and a whole shop that delivers orders.
 * @type {(spec: string) => boolean}
 */
const dependsOnPostgres = (spec) => {
  const folder = folderOf(spec);
  if (folder.split('/')[0] === 'eventing') return !dependsOnRabbitmq(spec);
  return levelOf(spec) === 'int' || folder === 'service-kit/views' || spec.includes(`${sep}hosted-database.`);
};

/**
 * The library's transport, and the console's spec `administered`, because RabbitMQ's permissions differ between its versions.
 * @type {(spec: string) => boolean}
 */
const dependsOnRabbitmq = (spec) => spec.includes(`${sep}transports${sep}rabbitmq${sep}`) || spec.includes(`${sep}administered.`);

/**
 * The package of a spec with its folder below `test` or `test/features`, such as `eventing/cron`.
 * @type {(spec: string) => string}
 */
const folderOf = (spec) => {
  const [_packagesOrTools, name = '', _test, ...path] = relative(root, spec).split(sep);
  const [folder, ...rest] = path[0] === 'features' ? path.slice(1) : path;
  return rest.length === 0 ? name : `${name}/${folder}`;
};

/**
 * The specs of one job share a process, and so its loaded modules and the systems that it starts. Specs without servers are one job, and
 * so are the int specs of each package but the library. All others are grouped by their folder.
 * @type {(step: string, spec: string) => string}
 */
const groupOf = (step, spec) => {
  if (step === 'properties' || !needsServers(step)) return '';
  const folder = folderOf(spec);
  const [name = ''] = folder.split('/');
  return step === 'int' && name !== 'eventing' ? name : folder;
};

/** @type {(step: string, usual: string | undefined) => string | undefined} */
const layoutFor = (step, usual) => {
  if (usual === undefined) return undefined;
  if (step === 'layouts') return usual === 'shared' ? 'separate' : 'shared';
  return process.env.TEST_DATABASE_LAYOUT ?? usual;
};

/**
 * Suites of one folder follow each other, because they may share a system.
 * @type {(a: string, b: string) => number}
 */
const byFolder = (a, b) => dirname(a).localeCompare(dirname(b), 'en') || a.localeCompare(b, 'en');

/** @param {string} step @param {Selection} selection */
export const specJobs = (step, { specs, grep, isNarrowed }) => {
  const chosen = specs.filter((spec) => belongsTo(step, spec)).toSorted(byFolder);
  const folders = [...new Set(chosen.map((spec) => groupOf(step, spec)))];
  // The jobs of a small run start a broker only if they need one. From three jobs of the library on, one shared broker is cheaper.
  const libraryJobs = folders.filter((folder) => folder.startsWith('eventing/'));
  const needsBroker = !isNarrowed || (grep === undefined && libraryJobs.length > 2);
  return folders.map((folder) => {
    const files = chosen.filter((spec) => groupOf(step, spec) === folder);
    const needs = needsOfFolders[folder];
    const layout = layoutFor(step, needs?.layout);
    return {
      ...needs,
      name: [step, folder, layout && `(${layout})`].filter(Boolean).join(' '),
      level: step === 'properties' ? 'unit' : step,
      folder,
      files,
      grep,
      layout,
      needsBroker,
      hasFewRuns: step === 'unit' && !isNarrowed,
      seconds: files.reduce((sum, file) => sum + secondsOf(relative(root, file)), 0),
    };
  });
};
