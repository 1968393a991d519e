import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { called } from '../operator/command.js';
import { type Network, natsWithTlsAndNkeys, plainTcp, zmqWithCurve } from '../released/networks.js';
import { ForkedNode } from '../support/forked-node.js';
import { directory } from '../support/machine.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { byTier, isDeep } from '../support/tier.js';

const MEMBERS = ['a', 'b', 'c'];
/** The time of one write, which limits a cluster to 25 a second on any machine. */
const COST_MS = 40;
const RATES_PER_SECOND = { ordinary: 5, surge: 60 };
/** The number of writes that must succeed in the surge, counted from its first failure. */
const SURGE_SUCCESSES = byTier(25, 75);
/** The number of consecutive successes that show a healthy cluster. */
const HEALTHY_STREAK = byTier(10, 25);
/** Only a cluster that has collapsed needs this long for a phase. */
const MAX_PHASE_SECONDS = 120;
/** The work that an import keeps queued. It exceeds the default deadline. */
const IMPORT_QUEUE_MS = 7000;
/** Enough for the surge if both writes of each pipeline take their full 5 s. */
const POOL_CONNECTIONS = 600;

type Outcome = 'done' | 'refused' | 'unknown';

interface Subject {
  write(id: number): Promise<Outcome>;
  /** Returns the ids of the writes that have taken effect. */
  ids(): Promise<readonly number[]>;
  /** Further checks, during which the surge continues. */
  whileOverloaded?(): Promise<void>;
}

/** Expects that writes succeed during a surge, that all succeed again under the ordinary load, and that every outcome was true. */
const expectRecovery = async ({ write, ids, whileOverloaded }: Subject): Promise<void> => {
  const outcomes: (Outcome | 'pending')[] = [];
  const writes: Promise<unknown>[] = [];
  /** Starts writes at a fixed rate, until the outcomes of these writes meet `goal`. */
  const offer = async (phase: string, perSecond: number, goal: (own: typeof outcomes) => boolean): Promise<void> => {
    const [first, start] = [outcomes.length, performance.now()];
    for (; !goal(outcomes.slice(first)); await sleep(COST_MS)) {
      const seconds = (performance.now() - start) / 1000;
      if (seconds > MAX_PHASE_SECONDS)
        expect.fail(
          `${phase} did not end: ${outcomes
            .slice(first)
            .map(([letter]) => letter)
            .join('')}`,
        );
      while (outcomes.length < first + seconds * perSecond) {
        const id = outcomes.push('pending') - 1;
        writes.push(write(id).then((outcome) => (outcomes[id] = outcome)));
      }
    }
  };
  const hasFailed = (outcome: string): boolean => outcome === 'refused' || outcome === 'unknown';
  const successesIn = (own: typeof outcomes): number => own.filter((outcome) => outcome === 'done').length;
  const isHealthy = (own: typeof outcomes): boolean => own.join('').includes('done'.repeat(HEALTHY_STREAK));

  const { ordinary, surge } = RATES_PER_SECOND;
  await offer('the warm-up', ordinary, (own) => successesIn(own) >= ordinary);
  await offer('the build-up', surge, (own) => own.some(hasFailed));
  let isChecked = false;
  await Promise.all([
    Promise.resolve(whileOverloaded?.()).finally(() => (isChecked = true)),
    offer('the surge', surge, (own) => isChecked && successesIn(own) >= SURGE_SUCCESSES),
  ]);
  await offer('the recovery', ordinary, isHealthy);
  await Promise.all(writes);

  const stored = await ids();
  expect(new Set(stored).size).toBe(stored.length);
  const known = stored.filter((id) => outcomes[id] !== 'unknown').sort((a, b) => a - b);
  expect(known).toEqual(outcomes.flatMap((outcome, id) => (outcome === 'done' ? id : [])));
};

/** Starts the members, followed by the clients. */
const startNodes = async (network: Network, clients: readonly string[], isSqlite = false): Promise<readonly ForkedNode[]> => {
  const [data, transports] = [await directory(), await network(MEMBERS, clients)];
  const nodes = [...MEMBERS, ...clients].map((self) => {
    const settings = { self, members: MEMBERS, transport: transports[self], directory: `${data}/${self}`, costMs: COST_MS, isSqlite };
    return new ForkedNode(new URL('surge-node.mjs', import.meta.url), settings);
  });
  await Promise.all(nodes.map((node) => node.ask('ids')));
  return nodes;
};

const NETWORKS = [
  ['TCP', plainTcp],
  ['NATS', natsWithTlsAndNkeys],
  ['ZeroMQ', zmqWithCurve],
] as const;

test.each(NETWORKS.slice(0, byTier(1, undefined)))('nodes on %s report a surge, keep a singleton, and recover', async (_, network) => {
  const nodes = await startNodes(network, ['web']);
  const client = nodes.at(-1)!;
  const urls = await Promise.all(nodes.slice(0, -1).map((member) => member.ask<string>('operatorUrl')));
  const get = (path: string): Promise<string[]> =>
    Promise.all(urls.map((url) => fetch(url + path).then(async (response) => `${response.status} ${await response.text()}`)));
  const why = async (): Promise<string> => (await called('why', '--at', urls.map((url) => new URL(url).host).join())).out;
  await client.ask('startSingleton');
  await expectRecovery({
    write: (id) => client.ask('write', id),
    ids: () => client.ask('ids'),
    whileOverloaded: async () => {
      const polling = { interval: 1000 };
      await expect.poll(why, polling).toContain('commands arrive faster than its state machine executes them');
      await expect.poll(() => get('/metrics'), polling).toContainEqual(expect.stringMatching(/^synod_shed_total\{.*kind="batches"/m));
      await expect.poll(() => get('/readyz'), polling).toContainEqual(expect.stringMatching(/^200 /));
    },
  });
  expect(await client.ask('hasLostSingleton')).toBe(false);
});

test('web calls succeed beside an import whose queue is longer than their deadline', async () => {
  const [web, importer] = (await startNodes(plainTcp, ['web', 'importer'])).slice(-2) as [ForkedNode, ForkedNode];
  let nextId = 0;
  const write = (): Promise<Outcome> => web.ask('write', nextId++);
  // The leader learns that commands are slow.
  for (let done = 0; done < 3;) done += Number((await write()) === 'done');
  const imported = importer.ask<number[]>('runImport', IMPORT_QUEUE_MS / COST_MS);
  const end = performance.now() + 1000 * MAX_PHASE_SECONDS;
  let [hasFailed, streak] = [false, 0];
  while (!hasFailed || streak < HEALTHY_STREAK / 2) {
    if (performance.now() > end) expect.fail(hasFailed ? 'web calls kept failing' : 'no web call waited behind the import');
    const isDone = (await write()) === 'done';
    [hasFailed, streak] = [hasFailed || !isDone, isDone ? streak + 1 : 0];
  }
  await importer.ask('stopImport');
  const rows = await imported;
  expect((await web.ask<number[]>('ids')).filter((id) => id < 0).sort((a, b) => b - a)).toEqual(rows);
});

test.runIf(isDeep)('SQLite recovers from a surge of transactions on all members', async () => {
  const nodes = await startNodes(plainTcp, [], true);
  await expectRecovery({ write: (id) => nodes[id % nodes.length]!.ask('write', id), ids: () => nodes[0]!.ask('ids') });
});

test.runIf(isDeep)('the Redis-compatible store recovers from a surge, and no pipeline skips a write', async () => {
  const program = fileURLToPath(new URL('surge-store.mjs', import.meta.url));
  const cluster = await ProcessCluster.start({
    config: { transport: 'tcp' },
    launch: (id, own) => own.storeLaunch(id, program, String(COST_MS)),
  });
  await cluster.leader();
  const connect = (i: number) =>
    new Redis({ ...cluster.clientAddress(MEMBERS[i % MEMBERS.length]!), retryStrategy: null, connectTimeout: 0, enableReadyCheck: false });
  // A busy node accepts connections slowly, which would throttle the surge.
  const idle = Array.from({ length: POOL_CONNECTIONS }, (_, i) => connect(i));
  onTestFinished(() => {
    for (const redis of idle) redis.disconnect();
  });
  await Promise.all(idle.map((redis) => redis.ping()));
  const list = async (...command: [string, ...string[]]) => ((await cluster.call('a', ...command)) as string[]).map(Number);
  const ids = () => list('LRANGE', 'first', '0', '-1');
  await expectRecovery({
    ids,
    write: async (id) => {
      const redis = idle.shift() ?? connect(id);
      // PING puts the two writes into separate batches.
      const [error] = (await redis.pipeline().rpush('first', id).ping().sadd('second', id).exec())![0]!;
      if (redis.status === 'ready') idle.push(redis);
      return error === null ? 'done' : error.message.startsWith('UNAVAILABLE') ? 'refused' : 'unknown';
    },
  });
  const [first, second] = [await ids(), await list('SMEMBERS', 'second')];
  expect(second).not.toEqual([]);
  expect(second.filter((id) => !first.includes(id))).toEqual([]);
});
