import { setTimeout as sleep } from 'node:timers/promises';
import { readyResponse } from '@ordermill/contracts';
import type { Readiness } from '@ordermill/service-kit';
import { parseBody } from './own-requests.js';

/** `unready`: the replica answers, but reports that it is not ready. `accepting`: the same, but only its events are held up. */
export type ReplicaState = 'ready' | 'accepting' | 'unready' | 'unreachable';

const neededForRequests = { database: 'ok', migrations: 'ok' };

/** A service without its broker is not ready, but it still accepts requests, because their events wait in its database. */
export const acceptsRequests = ({ ok, checks }: Readiness): boolean =>
  ok || Object.keys(neededForRequests).every((name) => checks[name] === 'ok');

const probeIntervalMs = 250;
const probeTimeoutMs = 1_500;

/** The replicas of one service, and the order in which to try them. */
export class Replicas {
  private readonly unready = new Set<string>();
  private readonly unreachable = new Set<string>();
  private turn = 0;

  constructor(
    private readonly urls: readonly string[],
    private readonly probe: (url: string) => Promise<ReplicaState> = probeReplica,
  ) {}

  /**
   * Returns the replicas to try for the next request: each is first in turn, unready ones are last, unreachable ones are left out.
   * The newest unready one is the very last: in a rolling restart it is stopping, and the one before it may be back.
   */
  inOrder(): readonly string[] {
    this.turn = (this.turn + 1) % this.urls.length;
    const rotated = [...this.urls.slice(this.turn), ...this.urls.slice(0, this.turn)];
    return [...rotated.filter((url) => !this.unready.has(url)), ...this.unready].filter((url) => !this.unreachable.has(url));
  }

  /** Puts the replica last until it reports that it is ready. */
  markUnready(url: string): void {
    if (this.unready.has(url)) return;
    this.unready.add(url);
    void this.probeUntilReady(url);
  }

  /** Leaves the replica out until it answers, so that requests do not wait for a connection to it. */
  markUnreachable(url: string): void {
    this.unreachable.add(url);
    this.markUnready(url);
  }

  /** A service is ready when one of its replicas is. */
  async ready(): Promise<Readiness> {
    const states = await Promise.all(this.urls.map((url) => this.probe(url)));
    const ok = states.includes('ready');
    return { ok, checks: { replicas: ok ? 'ok' : 'none ready', ...(states.includes('accepting') && neededForRequests) } };
  }

  private async probeUntilReady(url: string): Promise<void> {
    do {
      await sleep(probeIntervalMs, undefined, { ref: false });
      const state = await this.probe(url);
      if (state !== 'unreachable') this.unreachable.delete(url);
      if (state === 'ready') this.unready.delete(url);
    } while (this.unready.has(url));
  }
}

const probeReplica = async (url: string): Promise<ReplicaState> => {
  try {
    const response = await fetch(new URL('/health/ready', url), { signal: AbortSignal.timeout(probeTimeoutMs) });
    const checks = parseBody(readyResponse, await response.text())?.checks ?? {};
    if (response.ok) return 'ready';
    return acceptsRequests({ ok: false, checks }) ? 'accepting' : 'unready';
  } catch {
    return 'unreachable';
  }
};
