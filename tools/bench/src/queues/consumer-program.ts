// Consumes for the contender that its argument names. See ConsumerProcess.
import { EventEmitter, on } from 'node:events';
import pg from 'pg';
import { peakMemoryMb } from '../usage.js';
import type { Usage } from './consumer-process.js';
import type { Setup, Stop } from './contender.js';
import { type ContenderName, loadContender, openPool } from './contenders.js';

let startedAt = 0;
let roundTrips = 0;
let cpuAtStart = process.cpuUsage();

// PostgreSQL ends each round trip with ReadyForQuery. Some contenders open their own connections, so this counts on all of them.
pg.Connection.prototype.emit = function (this: pg.Connection, name: string | symbol, ...values: unknown[]): boolean {
  if (name === 'readyForQuery') roundTrips += 1;
  return EventEmitter.prototype.emit.call(this, name, ...values);
};

process.once('disconnect', () => process.exit());
const stops: Stop[] = [];
for await (const [request] of on(process, 'message') as AsyncIterable<[Setup | 'stop']>) {
  for (const stop of stops.splice(0)) await stop();
  if (request !== 'stop') {
    const contender = await loadContender(process.argv[2] as ContenderName);
    const pool = await openPool(request);
    startedAt = Date.now();
    roundTrips = 0;
    cpuAtStart = process.cpuUsage();
    stops.push(await contender.consume(request, pool), () => pool.end());
  }
  const { user, system } = process.cpuUsage(cpuAtStart);
  process.send?.({ startedAt, roundTrips, cpuMicroseconds: user + system, peakMb: peakMemoryMb() } satisfies Usage);
}
