import { appendFileSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PlannedEvent } from './settings.js';

const fileIn = (directory: string): string => join(directory, 'load.jsonl');
const pollMs = 100;

/** Asks the publisher to publish these events. */
export const addLoad = (directory: string, events: readonly PlannedEvent[]): void =>
  appendFileSync(fileIn(directory), events.map((event) => `${JSON.stringify(event)}\n`).join(''));

/** Yields the events that are added from now on. */
export async function* followLoad(directory: string): AsyncGenerator<PlannedEvent> {
  const file = openSync(fileIn(directory), 'a+');
  const readLines = (begun: string): string[] => (begun + readFileSync(file, 'utf8')).split('\n');
  for (let begun = readLines('').pop(); ; await sleep(pollMs)) {
    const lines = readLines(begun ?? '');
    begun = lines.pop();
    for (const line of lines) yield JSON.parse(line) as PlannedEvent;
  }
}
