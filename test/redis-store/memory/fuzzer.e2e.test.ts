import { execFileSync } from 'node:child_process';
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
/** The memory that the manual recommends for a node with this budget, which is also the Helm chart's limit. */
const MAX_RESIDENT_BYTES = 2.5 * MAXMEMORY + 400 * MIB;
/** The max number of cores that the nodes and the fuzzer use on average. */
const CORES = Number(process.env.SYNOD_FUZZ_CORES ?? Number.POSITIVE_INFINITY);
/** One round may block every replica for several CPU seconds, so only a hang reaches this timeout. */
const EVENTUALLY = { timeout: 400_000, interval: 250 };
const CLIENTS_PER_NODE = 2;
/** Number of rounds with an `OOM` reply after which the store counts as full. */
const FULL_ROUNDS = DURATION_MS === 0 ? 3 : 12;

const residentBytesOf = (pid: number): number => 1024 * Number(execFileSync('ps', ['-o', 'rss=', '-p', String(pid)]));

test('three nodes stay up, agree, and keep near maxmemory under growing commands, transactions and scripts', {
  timeout: DURATION_MS + 600_000,
}, async () => {
  const cluster = await launchStore(['a', 'b', 'c'], MAXMEMORY);
  const clients = new Map(cluster.ids.map((id) => [id, Array.from({ length: CLIENTS_PER_NODE }, () => clientOf(cluster.clientPort(id)))]));
  const clientAt = (id: string): Redis => clients.get(id)![0]!;
  const random = setupCommands(FIRST_SEED);
  const requests = new GrowingRequests(random);
  const replies: Record<string, number> = {};
  const peak = { resident: 0, dataset: 0 };
  const cpuSecondsByProcess = new Map<number, number>();
  const start = performance.now();
  const isOver = (): boolean => performance.now() - start >= DURATION_MS;
  let running = cluster.ids;

  /** Resolves with the result of `work`, or rejects as soon as a running node exits. */
  const unlessCrashed = <T>(work: Promise<T>): Promise<T> =>
    Promise.race([work, ...running.map((id) => cluster.node(id).code.then(() => expect.fail(`node ${id} has crashed`)))]);
  const eventually = <T>(attempt: () => Promise<T>): Promise<T> => unlessCrashed(vi.waitFor(attempt, EVENTUALLY));

  /** Sends a random request. Resolves with true if it was refused for lack of memory. */
  const grow = async (redis: Redis): Promise<boolean> => {
    const texts = (await Promise.all(requests.next().map((words) => send(redis, words)))).map((reply) => String(reply).slice(0, 80));
    for (const text of texts) {
      const kind = /^\(error\) (\w+)/.exec(text)?.[1] ?? 'executed';
      replies[kind] = (replies[kind] ?? 0) + 1;
    }
    return texts.some((text) => /\bOOM\b/.test(text));
  };

  /** Waits until a node has executed the log, and records its usage. A request that timed out still runs, so rounds would otherwise pile up. */
  const measure = async (id: string): Promise<void> => {
    const info = await eventually(async () => {
      await clientAt(id).dbsize();
      return infoOf(clientAt(id));
    });
    peak.resident = Math.max(peak.resident, info.used_memory_peak!);
    peak.dataset = Math.max(peak.dataset, info.used_memory_dataset!);
    cpuSecondsByProcess.set(info.process_id!, info.used_cpu_sys! + info.used_cpu_user!);
  };

  const fill = async (shouldStop: () => boolean): Promise<void> => {
    for (let fullRounds = 0; fullRounds < FULL_ROUNDS && !shouldStop();) {
      if ((await unlessCrashed(Promise.all(running.flatMap((id) => clients.get(id)!.map(grow))))).includes(true)) {
        fullRounds++;
        expect(String(await unlessCrashed(send(clientAt(running[random(running.length)]!), requests.removal())))).not.toContain('OOM');
      }
      await Promise.all(running.map(measure));
      const { user, system } = process.cpuUsage();
      const cpuMs = (user + system) / 1000 + 1000 * [...cpuSecondsByProcess.values()].reduce((sum, seconds) => sum + seconds, 0);
      await sleep(Math.max(0, cpuMs / CORES - (performance.now() - start)));
    }
  };
  const flush = (): Promise<unknown> => eventually(() => clientAt(running[0]!).flushall());

  let restarts = 0;
  do {
    await fill(() => restarts > 0 && isOver());
    const victim = cluster.ids[random(3)]!;
    const { process_id } = await eventually(() => infoOf(clientAt(victim)));
    running = cluster.ids.filter((id) => id !== victim);
    // The launcher ends with its node.
    process.kill(process_id!, 'SIGKILL');
    await cluster.node(victim).code;
    if (!isOver()) {
      // The node will load one full state, and then fetch another.
      await flush();
      await fill(isOver);
    }
    await cluster.start(victim);
    running = cluster.ids;
    restarts++;
    await eventually(async () => {
      const digests = await Promise.all(running.map((id) => clientAt(id).call('DEBUG', 'DIGEST')));
      expect(new Set(digests).size).toBe(1);
    });
    await Promise.all(running.map(measure));
    await flush();
  } while (!isOver());
  for (const id of running) await eventually(() => clientAt(id).set('key', 'value'));

  const launcher = Math.max(...running.map((id) => residentBytesOf(cluster.node(id).child.pid!)));
  const mib = (bytes: number): string => `${Math.round(bytes / MIB)} MiB`;
  // Vitest hides the console output of tests that pass.
  process.stdout.write(
    `maxmemory ${mib(MAXMEMORY)}, peak data ${mib(peak.dataset)}, peak resident size ${mib(peak.resident)} and ${mib(launcher)} for the launcher, ` +
      `${restarts} restarts; ${JSON.stringify(replies)}\n`,
  );
  expect(peak.resident + launcher).toBeLessThan(MAX_RESIDENT_BYTES);
  expect(peak.dataset).toBeLessThan(1.25 * MAXMEMORY);
});
