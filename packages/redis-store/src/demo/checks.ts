import { setTimeout as sleep } from 'node:timers/promises';
import type { ListenAddress } from '@synod/run/internal/settings';
import { parseInfo, withClient } from '../cluster/redis-info-client.js';
import type { WriteHistory } from './write-history.js';

export interface CheckResult {
  readonly what: string;
  readonly ok: boolean;
  readonly found: string;
}

const KEYS_PER_READ = 500;

/** Checks that every acknowledged write is present, by reading through a node other than the one that received most of them. */
export const checkNoLostWrites = async (journal: WriteHistory, address: ListenAddress): Promise<CheckResult> => {
  const missing: string[] = [];
  await withClient(address, async (redis) => {
    for (let i = 0; i < journal.keys.length; i += KEYS_PER_READ) {
      const keys = journal.keys.slice(i, i + KEYS_PER_READ);
      const values = await redis.mget(keys);
      missing.push(...keys.filter((key, n) => values[n] !== key));
    }
  });
  const found =
    missing.length === 0 ? `${journal.keys.length} of ${journal.keys.length}` : `${missing.length} missing, such as ${missing[0]}`;
  return { what: 'every acknowledged write is there', ok: missing.length === 0, found };
};

/**
 * Checks that no write was applied twice: the counter must include every acknowledged write, and may include the ones with an unknown
 * outcome.
 */
export const checkNoDuplicateWrites = async (journal: WriteHistory, address: ListenAddress): Promise<CheckResult> => {
  const count = Number(await withClient(address, (redis) => redis.get('count')));
  const min = journal.keys.length;
  const max = min + journal.unknownKeys.length;
  return { what: 'no write happened twice', ok: count >= min && count <= max, found: `${count}, between ${min} and ${max}` };
};

/** Checks that the replicas converge: polls each node's own state digest until all are equal, for up to `timeoutMs` ms. */
export const checkConvergence = async (addresses: readonly ListenAddress[], timeoutMs: number): Promise<CheckResult> => {
  const what = 'all replicas hold the same state';
  const deadline = performance.now() + timeoutMs;
  let lastStates = '';
  while (performance.now() < deadline) {
    const results = await Promise.allSettled(addresses.map(stateOf));
    const states = results.map((result) => (result.status === 'fulfilled' ? result.value : (result.reason as Error).message));
    lastStates = states.join(' | ');
    if (results.every(({ status }) => status === 'fulfilled') && new Set(states).size === 1) return { what, ok: true, found: states[0]! };
    await sleep(50);
  }
  return { what, ok: false, found: lastStates };
};

const stateOf = (address: ListenAddress): Promise<string> =>
  withClient(address, async (redis) => {
    const digest = await redis.call('DEBUG', 'DIGEST');
    const { keys } = parseInfo(await redis.info());
    return `${digest}, ${keys} keys`;
  });
