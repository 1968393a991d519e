import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { expect, test, vi } from 'vitest';
import { byTier, FIRST_SEED } from '../../support/tier.js';
import { setupCommands } from '../support/random-commands.js';
import { GrowingRequests } from './growing-requests.js';
import { clientOf, infoOf, launchStore, send } from './launched-store.js';

const MIB = 1 << 20;
/** The min duration. Every run also continues until the store has been full, and a node has been restarted. */
const DURATION_MS = 1000 * Number(process.env.SYNOD_FUZZ_SECONDS ?? byTier(0, 600));
const MAXMEMORY = 128 * MIB;
/** The memory that the manual recommends for a node with this budget. */
const MAX_RESIDENT_BYTES = 2 * MAXMEMORY + 400 * MIB;
/** The max number of cores that the nodes and the fuzzer use on average. */
const CORES = Number(process.env.SYNOD_FUZZ_CORES ?? Number.POSITIVE_INFINITY);
/** One round may block every replica for several CPU seconds, so only a hang reaches this timeout. */
const EVENTUALLY = { timeout: 400_000, interval: 250 };
const CLIENTS_PER_NODE = 2;
/** Number of rounds with an `OOM` reply after which a node is killed and restarted, and after twice as many the store is emptied. */
const FULL_ROUNDS_PER_PHASE = DURATION_MS === 0 ? 3 : 12;

test('three nodes stay up, agree, and keep near maxmemory under growing commands, transactions and scripts', {
  timeout: DURATION_MS + 600_000,
}, async () => {
  const cluster = await launchStore(['a', 'b', 'c'], MAXMEMORY);
  const clients = cluster.ids.map((id) => Array.from({ length: CLIENTS_PER_NODE }, () => clientOf(cluster.clientPort(id))));
  const random = setupCommands(FIRST_SEED);
  const requests = new GrowingRequests(random);
  const replies: Record<string, number> = {};
  const peak = { resident: 0, dataset: 0 };
  const cpuSecondsByProcess = new Map<number, number>();

  /** Sends a random request. Resolves with true if it was refused for lack of memory. */
  const grow = async (redis: Redis): Promise<boolean> => {
    const texts = (await Promise.all(requests.next().map((words) => send(redis, words)))).map((reply) => String(reply).slice(0, 80));
    for (const text of texts) {
      const kind = /^\(error\) (\w+)/.exec(text)?.[1] ?? 'executed';
      replies[kind] = (replies[kind] ?? 0) + 1;
    }
    return texts.some((text) => /\bOOM\b/.test(text));
  };
  const measure = async (): Promise<void> => {
    for (const info of await Promise.all(clients.map(([redis]) => infoOf(redis!)))) {
      peak.resident = Math.max(peak.resident, info.used_memory_peak!);
      peak.dataset = Math.max(peak.dataset, info.used_memory_dataset!);
      cpuSecondsByProcess.set(info.process_id!, info.used_cpu_sys! + info.used_cpu_user!);
    }
  };
  const expectAgreement = (): Promise<void> =>
    vi.waitFor(async () => {
      const digests = await Promise.all(clients.map(([redis]) => redis!.call('DEBUG', 'DIGEST')));
      expect(new Set(digests).size).toBe(1);
    }, EVENTUALLY);
  const crashes = (): Promise<unknown> => Promise.race(cluster.ids.map((id) => cluster.node(id).code));

  const start = performance.now();
  let fullRounds = 0;
  while (fullRounds < 2 * FULL_ROUNDS_PER_PHASE - 1 || performance.now() - start < DURATION_MS) {
    const round = async (): Promise<boolean[]> => {
      const refusals = await Promise.all(clients.flat().map(grow));
      if (refusals.includes(true)) expect(String(await send(clients[random(3)]![0]!, requests.removal()))).not.toContain('OOM');
      await measure();
      return refusals;
    };
    const refusals = await Promise.race([round(), crashes()]);
    if (!Array.isArray(refusals)) expect.fail('a node has crashed');
    if (refusals.includes(true) && ++fullRounds % FULL_ROUNDS_PER_PHASE === 0) {
      if (fullRounds % (2 * FULL_ROUNDS_PER_PHASE) === 0) await vi.waitFor(() => clients[0]![0]!.flushall(), EVENTUALLY);
      else {
        const index = random(3);
        const id = cluster.ids[index]!;
        // The launcher ends with its node.
        process.kill((await infoOf(clients[index]![0]!)).process_id!, 'SIGKILL');
        await cluster.node(id).code;
        await cluster.start(id);
      }
      await expectAgreement();
    }
    const { user, system } = process.cpuUsage();
    const cpuMs = (user + system) / 1000 + 1000 * [...cpuSecondsByProcess.values()].reduce((sum, seconds) => sum + seconds, 0);
    await sleep(Math.max(0, cpuMs / CORES - (performance.now() - start)));
  }

  await expectAgreement();
  await measure();
  const [budget, resident, dataset] = [MAXMEMORY, peak.resident, peak.dataset].map((bytes) => Math.round(bytes / MIB));
  // Vitest hides the console output of tests that pass.
  process.stdout.write(
    `maxmemory ${budget} MiB, peak resident size ${resident} MiB, peak data ${dataset} MiB; ${JSON.stringify(replies)}\n`,
  );
  expect(peak.resident).toBeLessThan(MAX_RESIDENT_BYTES);
  expect(peak.dataset).toBeLessThan(1.25 * MAXMEMORY);
  await vi.waitFor(() => clients[0]![0]!.flushall(), EVENTUALLY);
  for (const [redis] of clients) await vi.waitFor(() => redis!.set('key', 'value'), EVENTUALLY);
});
