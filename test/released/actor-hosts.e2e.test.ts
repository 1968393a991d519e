import { setImmediate as nextEventLoopTurn } from 'node:timers/promises';
import * as core from '@synod/core';
import { SimulatedNetwork } from '@synod/core/internal/simulation';
import { calm, SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import * as actors from '@synod/durable-actors';
import { expect, onTestFinished, test } from 'vitest';
import { Trace } from '../../packages/core/src/simulation/trace.js';
import { part } from '../support/part.js';
import { EPOCH_MS } from '../support/virtual-cluster.js';
import { ReleasedBuild } from './released-build.js';

const CURRENT = { ...core, ...actors };
const build = ReleasedBuild.of('ad6dedc4');
const packages = ['core', 'durable-actors'].map((name) => import(build.url(`packages/${name}/dist/index.js`).href));
const RELEASE_0_12: typeof CURRENT = Object.assign({}, ...(await Promise.all(packages)));

const MEMBERS = ['a', 'b', 'c'];
const BUILDS = { a: RELEASE_0_12, b: CURRENT, c: CURRENT, oldClient: RELEASE_0_12, newClient: CURRENT };
const KEYS = Array.from({ length: 12 }, (_, i) => `k${i}`);

/** Starts nodes of both versions in virtual time. */
const start = async () => {
  const [scheduler, random] = [new VirtualScheduler(), new SeededRandom(3)];
  const network = new SimulatedNetwork(scheduler, random.split('network'), new Trace(scheduler), calm);
  const sleep = (ms: number) => new Promise<void>((resolve) => scheduler.schedule(() => resolve(), ms));
  const settle = async <T>(promise: Promise<T>): Promise<T> => {
    let isSettled = false;
    const onSettled = (): void => void (isSettled = true);
    for (promise.then(onSettled, onSettled); !isSettled; await nextEventLoopTurn()) scheduler.runUntil(scheduler.now() + 10);
    return promise;
  };
  const clients = Object.entries(BUILDS).map(([self, synod]) => {
    class Account extends synod.DurableActor {
      state = { total: 0 };

      add() {
        return { host: self, total: ++this.state.total };
      }
    }
    const bank = synod.durableActors({ actors: { Account } });
    const process = scheduler.child();
    const environment = part(({ bind }) => {
      bind(synod.SCHEDULER).toConstantValue(process);
      bind(synod.WALL_CLOCK).toConstantValue({ now: () => EPOCH_MS + scheduler.now() });
      bind(synod.RANDOM).toConstantValue(random.split(self));
      bind(synod.LOGGER).toConstantValue(synod.silentLogger);
      bind(synod.TRANSPORT).toConstantValue(network.transport(self, process));
    });
    const storage = MEMBERS.includes(self) ? [synod.memoryStorage()] : [];
    const node = synod.createNode({ self, cluster: synod.colocated(MEMBERS) }, bank, environment, ...storage);
    node.start$().subscribe();
    onTestFinished(() => void node.stop$().subscribe());
    return [self, node.of(bank)] as const;
  });
  await settle(sleep(3000));
  const addToAll = (caller: string, keys = KEYS) =>
    settle(Promise.all(keys.map((key) => new Map(clients).get(caller)!.Account(key).add())));
  return { network, addToAll, wait: (ms: number) => settle(sleep(ms)) };
};

test('callers of 0.12 and current ones keep agreeing on the hosts of both versions', async () => {
  const { addToAll, wait } = await start();
  const hosts = (await addToAll('a')).map(({ host }) => host);
  expect(new Set(hosts)).toEqual(new Set(MEMBERS));
  let total = 1;
  for (const caller of [...Object.keys(BUILDS), ...Object.keys(BUILDS)]) {
    total++;
    expect(await addToAll(caller)).toEqual(hosts.map((host) => ({ host, total })));
    await wait(250);
  }
});

test('the calls of a current member leave a host of 0.12 that receives nothing and has stopped serving, and commit once', async () => {
  const { network, addToAll } = await start();
  for (const caller of MEMBERS) await addToAll(caller);
  for (const from of Object.keys(BUILDS)) network.cut(from, 'a');
  // The host notices the cut through its own calls.
  const [results] = await Promise.all([addToAll('b'), addToAll('a', ['other']).catch(() => {})]);
  expect(results.map(({ host }) => host)).not.toContain('a');
  expect((await addToAll('c')).map(({ total }) => total)).toEqual(KEYS.map(() => 5));
});
