// @ts-check
import { namedExports, sectionOf } from './library.mjs';
import { code, table, withBlocks } from './markdown.mjs';

/** What the adapters of a service use, in the order of reading. */
const described = {
  streams: [
    'EventSourcedRepository',
    'EventSourced',
    'TimerChange',
    'DomainEvent',
    'defineInternalEvents',
    'newId',
    'PostgresUnitOfWork',
  ],
  views: [
    'Projected',
    'projectionOf',
    'Projection',
    'ViewRow',
    'toViewRow',
    'viewTimes',
    'readPage',
    'PageQuery',
    'Condition',
    'ViewPage',
  ],
  database: ['Database', 'Migration', 'readEvents', 'StoredEvent', 'toDomainEvent'],
};

/** Types of arguments and results that the entry does not export. */
const unexported = new Map([
  ['EventSourced', 'event-sourcing/event-sourced-repository.ts'],
  ['PageQuery', 'event-sourcing/views.ts'],
  ['Condition', 'event-sourcing/views.ts'],
  ['ViewPage', 'event-sourcing/views.ts'],
]);

/** @type {(page: string) => string} */
export const updateEventSourcing = (page) => {
  const files = namedExports('event-sourcing/index.ts');
  /** @type {(name: string) => string} */
  const section = (name) => sectionOf(files.get(name) ?? unexported.get(name) ?? 'event-sourcing/index.ts', name);
  const blocks = Object.entries(described).map(([block, names]) => [block, names.map(section).join('\n\n')]);

  const others = [...files].filter(([name]) => !Object.values(described).flat().includes(name));
  const rows = [...new Set(others.map(([, path]) => path))]
    .toSorted()
    .map((path) => [`[${path}](src/${path})`, others.flatMap(([name, file]) => (file === path ? code(name) : [])).join(', ')]);
  return withBlocks(page, { ...Object.fromEntries(blocks), others: table(['file', 'names'], rows) });
};
