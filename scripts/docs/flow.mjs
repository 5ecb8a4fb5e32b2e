// @ts-check
import { catalog } from '../../packages/contracts/dist/src/index.js';
import { code, codeBlock, table, withBlocks } from './markdown.mjs';

/** @type {(page: string) => string} */
export const updateFlow = (page) => {
  const events = Object.values(catalog).map((event) => ({ ...event, publisher: event.source.slice(1) }));

  /** @type {Map<string, string[]>} */
  const arrows = new Map();
  for (const { type, publisher, consumers } of events)
    for (const consumer of consumers) {
      const ends = `${publisher} ${consumer}`;
      arrows.set(ends, [...(arrows.get(ends) ?? []), type.slice(publisher.length + 1)]);
    }
  // With shorter arrows, Mermaid draws the labels between two services on top of each other.
  const diagram = [...arrows].map(([ends, names]) => `  ${ends.replace(' ', ` --->|"${names.join('<br>')}"| `)}`);

  const rows = events.map(({ type, description, consumers }) => [code(type), description, consumers.join(', ') || 'none']);
  return withBlocks(page, {
    diagram: codeBlock('mermaid', ['flowchart TB', ...diagram].join('\n')),
    events: table(['event', 'what happened', 'handled by'], rows),
  });
};
