import { DurableActor, durableActors, history } from '@synod/durable-actors';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ActorStore } from '../../packages/durable-actors/src/store/actor-store.js';
import { ActorCluster } from './actor-cluster.js';
import { deferred } from './deferred.js';

const KEYS = Array.from({ length: 9 }, (_, i) => `k${i}`);

/** Starts nodes whose store stays in version 1, as it does beside a node of release 0.6, until `allowSwitch` is called. */
const start = async () => {
  const trial = vi.spyOn(ActorStore.prototype, 'tryNewest').mockImplementation(() => {
    throw new Error('not yet');
  });
  onTestFinished(() => trial.mockRestore());
  const runs: string[] = [];
  const gate = deferred();
  class Job extends DurableActor {
    state = { done: 0 };
    readonly notes = history<string>(this, 'notes');

    post(ms: number) {
      this.send(Job, this.key).work(ms);
    }
    postGated(ms: number) {
      this.send(Job, this.key).work(ms, true);
    }
    async work(ms: number, isGated = false) {
      runs.push(this.key);
      if (isGated) await gate.promise;
      await cluster.sleep(ms);
      return ++this.state.done;
    }
    note() {
      return this.notes.append('note');
    }
  }
  const cluster = new ActorCluster(() => durableActors({ actors: { Job } }));
  const version = () => cluster.node('a').status().groups.actors?.version ?? 1;
  await cluster.sleep(5000);
  return { cluster, runs, gate, version, Job: cluster.actors('a').Job, allowSwitch: () => trial.mockRestore() };
};

test('in version 1, an async call works although the store has seen no command yet', async () => {
  const { Job, version } = await start();
  expect([await Job('x').work(10), version()]).toEqual([1, 1]);
});

test('turns that run during the switch from version 1 run once, and only then can actors use histories and keys', async () => {
  const { cluster, runs, Job, version, allowSwitch } = await start();
  await expect(Job('x').note()).rejects.toMatchObject({ code: 'NEWER_VERSION' });
  await expect(Job('x', { idempotencyKey: 'k' }).work(1)).rejects.toMatchObject({ code: 'NEWER_VERSION' });
  await Promise.all(KEYS.map((key) => Job(key).post(20_000)));
  await cluster.until(() => runs.length === KEYS.length);
  allowSwitch();
  await cluster.sleep(16_000);
  expect([version(), await Job('x', { idempotencyKey: 'k' }).note()]).toEqual([4, 0]);
  await cluster.sleep(5000);
  expect([runs.toSorted(), await Promise.all(KEYS.map((key) => Job.state(key)))]).toEqual([KEYS, KEYS.map(() => ({ done: 1 }))]);
});

test('turns that end while their claims are requested at the switch run once', async () => {
  const { cluster, runs, Job, version, allowSwitch, gate } = await start();
  const keys = Array.from({ length: 60 }, (_, i) => `k${i}`);
  await Promise.all(keys.map((key, i) => Job(key).postGated(i / 2)));
  await cluster.until(() => runs.length === keys.length);
  allowSwitch();
  while (version() === 1) await cluster.sleep(1);
  gate.resolve();
  await cluster.sleep(5000);
  expect([runs.length, await Promise.all(keys.map((key) => Job.state(key)))]).toEqual([keys.length, keys.map(() => ({ done: 1 }))]);
});

test('the node that is upgraded last does not repeat the turns that began while it was down', async () => {
  const { cluster, runs, Job, version, allowSwitch } = await start();
  await cluster.stopGracefullyAsync('c');
  allowSwitch();
  await cluster.sleep(11_000);
  await Promise.all(KEYS.map((key) => Job(key).post(15_000)));
  await cluster.until(() => runs.length === KEYS.length);
  expect(version()).toBe(1);
  cluster.start('c');
  await cluster.sleep(16_000);
  expect([version(), runs.toSorted(), await Promise.all(KEYS.map((key) => Job.state(key)))]).toEqual([
    4,
    KEYS,
    KEYS.map(() => ({ done: 1 })),
  ]);
});
