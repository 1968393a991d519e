import { colocated, MEMORY } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { calm, SeededRandom } from '@synod/core/simulation';
import { DurableActor, type DurableActorsOptions, durableActors } from '@synod/durable-actors';
import { describe, expect, test } from 'vitest';
import { part } from '../support/part.js';
import { seeds } from '../support/tier.js';
import { ActorCluster, type Intercepted } from './actor-cluster.js';

const LONG = { deadline: 300_000 };
const NODES = ['a', 'b', 'c'];
const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

/** One execution of `Job.work`. */
interface Run {
  readonly node: string;
  readonly key: string;
  readonly turnId: string;
  /** The number of turns that its state showed. */
  readonly saw: number;
  readonly startedAt: number;
  endedAt?: number;
  abortCode?: string;
}

const start = (options: Omit<DurableActorsOptions, 'actors'> = {}, clusterOptions: ConstructorParameters<typeof ActorCluster>[1] = {}) => {
  const runs: Run[] = [];
  const hooks = { onWork: (_: Run): unknown => undefined, onHit: (_node: string, _key: string): void => {} };
  /** The nodes that start with a further method and a migration. */
  const upgraded = new Set<string>();
  const partOf = (node: string) => {
    class Job extends DurableActor {
      state = { turns: 0, hits: 0 };

      hit() {
        hooks.onHit(node, this.key);
        this.state.hits++;
        return node;
      }
      hitIn(ms: number) {
        this.after(ms).hit();
      }
      poke(keys: string[]) {
        for (const key of keys) this.send(this.constructor as typeof Job, key).hit();
      }
      post(keys: string[], ms: number) {
        for (const key of keys) this.send(this.constructor as typeof Job, key).work(ms);
      }
      async work(ms: number) {
        const { key, turnId, signal } = this;
        const run: Run = { node, key, turnId, saw: this.state.turns, startedAt: cluster.scheduler.now() };
        runs.push(run);
        await hooks.onWork(run);
        if (!signal.aborted) await Promise.race([cluster.sleep(ms), new Promise((resolve) => signal.addEventListener('abort', resolve))]);
        Object.assign(run, { endedAt: cluster.scheduler.now(), abortCode: signal.reason?.code });
        this.state.turns++;
        this.send(this.constructor as typeof Job, 'log').hit();
      }
      async read() {
        return this.state.turns;
      }
    }
    class NewJob extends Job {
      static migrations = [(state: object) => state];
      added(ms: number) {
        return this.work(ms);
      }
    }
    return durableActors({ actors: { Job: (upgraded.has(node) ? NewJob : Job) as typeof NewJob }, ...options });
  };
  const cluster = new ActorCluster(partOf, { network: calm, ...clusterOptions });
  cluster.start('web');
  const { Job, stats, deadLetters } = cluster.actors('web');
  const keysOn = async (node: string, count: number): Promise<string[]> => {
    const owners = await Promise.all(range(40).map((i) => Job(`k${i}`, LONG).hit()));
    return owners.flatMap((owner, i) => (owner === node ? [`k${i}`] : [])).slice(0, count);
  };
  const drained = async (): Promise<void> => {
    for (const _ of range(400)) {
      await cluster.sleep(500);
      if (await stats(LONG).then(({ messages, timers }) => messages + timers === 0)) return;
    }
    throw new Error('messages or timers are stuck');
  };
  const crashAndRestart = (node: string): void => {
    if (!cluster.running.includes(node)) return;
    cluster.crash(node);
    void cluster.sleep(500).then(() => cluster.start(node));
  };
  const deadKeys = async (): Promise<string[]> => (await deadLetters.list(LONG)).map(({ to }) => to.key);
  const commands = (): number => Number(cluster.node(cluster.leader()).status().groups.actors?.chosen);
  return { cluster, runs, hooks, upgraded, Job, keysOn, drained, crashAndRestart, deadKeys, commands };
};

test.each(seeds(1, 20))(
  'in a rolling deploy of new code, each async turn runs once, alone and on current state (seed %i)',
  async (seed) => {
    const { cluster, runs, upgraded, Job, drained, deadKeys } = start({}, { seed });
    const random = new SeededRandom(seed);
    const calls: Promise<unknown>[] = [];
    upgraded.add('new').add('newest');
    cluster.start('new');
    let isDeploying = true;
    const load = async (): Promise<void> => {
      for (; isDeploying; await cluster.sleep(random.between(100, 400))) {
        const [key, ms] = [`k${random.below(5)}`, random.chance(50) ? 6000 : random.between(1, 400)];
        const added = () => cluster.actors('new').Job(key, LONG).added(ms);
        const kinds = [() => Job(key, LONG).work(ms), () => Job('sender', LONG).post([key], ms), () => Job(key, LONG).hit()];
        calls.push(random.pick(NODES.some((node) => upgraded.has(node)) ? [...kinds, added] : kinds)());
      }
    };
    const loading = load();
    for (const node of NODES) {
      await cluster.sleep(random.between(1000, 3000));
      await cluster.stopGracefullyAsync(node);
      upgraded.add(node);
      cluster.start(node);
      await cluster.actors(node).stats(LONG);
    }
    isDeploying = false;
    await Promise.all([loading, ...calls]);
    await drained();

    expect(runs.length).toBeGreaterThan(10);
    expect(new Set(runs.map(({ turnId }) => turnId)).size).toBe(runs.length);
    for (const key of new Set(runs.map((run) => run.key))) {
      const own = runs.filter((run) => run.key === key);
      expect(own.map(({ saw, abortCode }) => abortCode ?? saw)).toEqual(range(own.length));
      expect(own.filter((run, i) => run.startedAt < (own[i - 1]?.endedAt ?? 0))).toEqual([]);
    }
    expect(await deadKeys()).toEqual([]);
  },
);

test('a stopping node aborts its turns after drainTimeout, and they run elsewhere without counting as failures', async () => {
  const { cluster, runs, Job, keysOn, drained, deadKeys } = start({ drainTimeout: 2000, maxAttempts: 1 });
  const node = cluster.follower();
  const [called, posted] = (await keysOn(node, 2)) as [string, string];
  const calling = Job(called, LONG).work(5000);
  await Job('sender', LONG).post([posted], 5000);
  await cluster.until(() => runs.length === 2);
  await cluster.stopGracefullyAsync(node);
  await Promise.all([calling, drained()]);
  expect(runs.map(({ abortCode }) => abortCode)).toEqual(['STOPPED', 'STOPPED', undefined, undefined]);
  expect(runs[2]?.startedAt).toBeGreaterThan((runs[1]?.endedAt ?? 0) + 500);
  expect(await deadKeys()).toEqual([]);
});

describe.each(['follower', 'leader'] as const)('a %s that is cut off', (role) => {
  test('aborts its turns before they run elsewhere, and delays its other actors only briefly', async () => {
    const { cluster, runs, Job, keysOn, commands } = start();
    const node = cluster[role]();
    const [claimed, called, timed] = (await keysOn(node, 3)) as [string, string, string];
    const calling = Job(claimed, LONG).work(6000);
    await cluster.until(() => runs.length === 1);
    await Job(timed, LONG).hitIn(50);
    cluster.isolate(node);
    const cutAt = cluster.scheduler.now();
    await Job(called, { deadline: 1500 }).hit();
    await cluster.sleep(cutAt + 1600 - cluster.scheduler.now());
    expect(await Job.state(timed)).toMatchObject({ hits: 2 });

    await calling;
    const [first, second] = runs as [Run, Run];
    expect([first.abortCode, second.turnId]).toEqual(['UNAVAILABLE', first.turnId]);
    expect(second.startedAt).toBeGreaterThan((first.endedAt ?? Number.NaN) + 500);
    expect(second.startedAt - cutAt).toBeLessThan(4800);
    await cluster.sleep(5000);
    const before = commands();
    await cluster.sleep(60_000);
    expect(commands()).toBe(before);
  });
});

test('timers leave a node whose link to the leader is broken', async () => {
  const { cluster, Job, keysOn } = start();
  const keys = await keysOn(cluster.follower(), 5);
  await Promise.all(keys.map((key) => Job(key, LONG).hitIn(3000)));
  cluster.network.partition([cluster.leader()], [cluster.follower()]);
  await cluster.sleep(8000);
  const { Job: onLeader } = cluster.actors(cluster.leader());
  expect(await Promise.all(keys.map((key) => onLeader.state(key)))).toMatchObject(keys.map(() => ({ hits: 2 })));
});

test('the timers of a dead node move within a second, although more inboxes wait for a retry than one tick scans', async () => {
  const { cluster, hooks, Job, keysOn } = start({ minBackoff: 600_000, maxBackoff: 600_000 });
  const node = cluster.follower();
  const [key] = (await keysOn(node, 1)) as [string];
  hooks.onHit = (_, hit) => {
    if (hit.startsWith('failing')) throw new Error('the service is down');
  };
  for (const batch of range(6)) await Job('sender', LONG).poke(range(1000).map((i) => `failing ${batch} ${i}`));
  await cluster.sleep(2000);
  await Job(key, LONG).hitIn(50);
  cluster.crash(node);
  await cluster.sleep(1200);
  expect(await Job.state(key)).toMatchObject({ hits: 2 });
});

describe('with a maxConcurrency of 1', () => {
  test('a claim that waits for a stopping node leaves the permit to other actors', async () => {
    const { cluster, runs, Job, keysOn } = start({ maxConcurrency: 1 });
    const node = cluster.follower();
    const [key] = (await keysOn(node, 1)) as [string];
    await Job('sender', LONG).post([key], 8000);
    await cluster.until(() => runs.length === 1);
    const stopping = cluster.stopGracefullyAsync(node);
    await cluster.sleep(500);
    await Promise.all(range(8).map((i) => Job(`idle ${i}`, { deadline: 2000 }).work(10)));
    await stopping;
    expect(runs).toHaveLength(9);
  });

  test('turns that must run in isolation finish, although a call has expired in front of one', async () => {
    const options = { maxConcurrency: 5 };
    const { cluster, runs, Job, drained, deadKeys } = start(options, { topology: colocated(['a']) });
    await Job('sender', LONG).post(['p', 'q', 'r'], 3000);
    await cluster.until(() => runs.length === 3);
    cluster.restart('a');
    await cluster.until(() => runs.length === 6);
    options.maxConcurrency = 1;
    cluster.restart('a');
    await cluster.until(() => runs.length === 7);
    await Promise.allSettled(['p', 'q', 'r'].map((key) => Job(key, { deadline: 1000 }).work(10)));
    await drained();
    expect([runs.length, await deadKeys()]).toEqual([9, []]);
  });
});

describe('blame', () => {
  test('falls only on the async message that crashes its process', async () => {
    const { runs, hooks, Job, drained, crashAndRestart, deadKeys, cluster } = start();
    hooks.onWork = ({ node, key }) => key === 'k7' && cluster.sleep(300).then(() => crashAndRestart(node));
    const keys = range(20).map((i) => `k${i}`);
    await Job('sender', LONG).post(keys, 600);
    await drained();
    expect([await deadKeys(), runs.filter(({ key }) => key === 'k7').length]).toEqual([['k7'], 4]);
  });

  test('falls only on the synchronous timer that crashes its process', async () => {
    const { hooks, Job, drained, crashAndRestart, deadKeys } = start();
    await Promise.all(range(30).map((i) => Job(`k${i}`, LONG).hit()));
    await Promise.all(range(30).map((i) => Job(`k${i}`, LONG).hitIn(1000)));
    hooks.onHit = (node, key) => void (key === 'k7' && crashAndRestart(node));
    await drained();
    expect(await deadKeys()).toEqual(['k7']);
  });

  test('does not fall on a turn that is aborted by outages of the log, however many', async () => {
    const { cluster, runs, Job, drained, deadKeys } = start();
    await Job('sender', LONG).post(['x'], 5000);
    for (const outages of range(5)) {
      await cluster.until(() => runs.length > outages);
      for (const node of NODES) cluster.isolate(node);
      await cluster.sleep(9000);
      cluster.network.heal();
    }
    await drained();
    expect([runs.length, await deadKeys(), await Job.state('x')]).toMatchObject([6, [], { turns: 1 }]);
  });

  test('doubles the lease, so that a method that blocks its process for longer than that still finishes', async () => {
    const { cluster, runs, hooks, Job, drained, deadKeys } = start();
    hooks.onWork = async ({ node }) => {
      cluster.pause(node, 5000);
      await cluster.sleep(5000);
    };
    await Job('sender', LONG).post(['x'], 500);
    await drained();
    expect([runs.length, await deadKeys(), await Job.state('x', LONG)]).toMatchObject([2, [], { turns: 1 }]);
  });
});

describe('a method that blocks its process for longer than the lease', () => {
  const block = async (members: string[], prepare = async (_: ReturnType<typeof start>['cluster']) => {}) => {
    const { cluster, runs, hooks, Job, drained } = start({}, { topology: colocated(members) });
    await Job('sender', LONG).hit();
    await prepare(cluster);
    hooks.onWork = async ({ node, key }) => {
      await cluster.sleep(1000);
      if (key === 'report' && runs.length <= 2) cluster.pause(node, 9000);
    };
    await Job('sender', LONG).post(['report', 'mail'], 10_000);
    await drained();
    return { runs: runs.length, warnings: cluster.log.filter((line) => line.includes('lost its lease')) };
  };

  test('runs once on the only member, and so does its neighbour', async () => {
    expect(await block(['a'])).toEqual({ runs: 2, warnings: [] });
  });

  test('runs once on the last member, after a dead one was removed', async () => {
    const shrink = async (cluster: ReturnType<typeof start>['cluster']): Promise<void> => {
      await cluster.sleep(3000);
      cluster.crash('c');
      await cluster.node('a').members.change({ remove: ['b', 'c'] }, LONG);
    };
    expect(await block(NODES, shrink)).toMatchObject({ runs: 2 });
  });

  test('runs again if there are other members, and the warning names the event loop', async () => {
    const { runs, warnings } = await block(NODES);
    expect([runs > 2, warnings]).toEqual([true, [expect.stringMatching(/event loop was blocked for 9\d{3} ms/)]]);
  });
});

describe('a request that is delayed', () => {
  const delayRequests = async () => {
    const started = start();
    const [key] = (await started.keysOn('b', 1)) as [string];
    const held: Intercepted[] = [];
    const holdRequestsTo = (...nodes: string[]): void => {
      started.cluster.intercept = (packet) =>
        !(nodes.includes(packet.to) && packet.items.some(({ kind }) => kind === 'request')) || held.push(packet) < 0;
    };
    const deliver = async (): Promise<void> => {
      expect(held).not.toEqual([]);
      for (const packet of held) packet.deliver();
      await started.cluster.sleep(1000);
    };
    return { ...started, key, holdRequestsTo, deliver };
  };

  test('does not start an async method after another host has answered the call', async () => {
    const { cluster, runs, Job, key, holdRequestsTo, deliver } = await delayRequests();
    holdRequestsTo('b');
    const calling = Job(key, LONG).work(10);
    await cluster.sleep(50);
    cluster.blind.add('b');
    await calling;
    await deliver();
    expect(runs).toHaveLength(1);
  });

  test('does not start an async method after the deadline of its call', async () => {
    const { cluster, runs, Job, key, holdRequestsTo, deliver } = await delayRequests();
    holdRequestsTo(...NODES);
    await expect(Job(key, { deadline: 400 }).work(10)).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    await cluster.sleep(300);
    await deliver();
    expect(runs).toEqual([]);
  });
});

test('an async read costs two commands on an idle actor, and none on a busy one', async () => {
  const { cluster, Job, commands } = start();
  const cost = async (count: number, call: () => Promise<unknown>): Promise<number> => {
    const before = commands();
    for (const _ of range(count)) await call();
    await cluster.sleep(1000);
    return commands() - before;
  };
  await cost(1, () => Job('x', LONG).read());
  expect(await cost(1, () => Job('x').read())).toBe(2);
  expect(await cost(50, () => Job('x').read())).toBeLessThan(10);
});

test('an async message runs once, although its commit is refused while memory is short', async () => {
  let isShort = false;
  const memory = () => [part(({ bind }) => void bind(MEMORY).toConstantValue({ isShort: () => isShort }))];
  const { cluster, runs, hooks, Job, drained } = start({}, { parts: memory });
  hooks.onWork = () => (isShort = runs.length === 1);
  await Job('sender', LONG).post(['x'], 10);
  await cluster.sleep(10_000);
  expect(await Job.state('x')).toBeUndefined();
  isShort = false;
  await drained();
  expect([runs.length, await Job.state('x')]).toMatchObject([1, { turns: 1 }]);
});

test.each(['follower', 'client'])('a sequential read on a %s sees the writes of its own calls', async (role) => {
  const { cluster, keysOn } = start({}, { network: { ...calm, delay: between(1, 20) } });
  const caller = role === 'client' ? 'web' : cluster.follower();
  const [key] = (await keysOn(NODES.find((node) => node !== cluster.follower() && node !== cluster.leader()) as string, 1)) as [string];
  const { Job } = cluster.actors(caller);
  for (const hits of range(20)) {
    await Job(key).hit();
    expect(await Job.state(key, { consistency: 'sequential' })).toMatchObject({ hits: hits + 2 });
  }
});
