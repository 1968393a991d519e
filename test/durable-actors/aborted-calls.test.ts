import { getEventListeners } from 'node:events';
import type { UnknownOutcomeError } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, test } from 'vitest';
import { ActorCluster } from './actor-cluster.js';

const start = async () => {
  let [started, finish] = [() => {}, () => {}];
  const running = new Promise<void>((resolve) => (started = resolve));
  class Counter extends DurableActor {
    state = { count: 0 };
    add() {
      return ++this.state.count;
    }
    async addSlowly() {
      await new Promise<void>((resolve) => {
        finish = resolve;
        started();
      });
      return this.add();
    }
  }
  const cluster = new ActorCluster(() => durableActors({ actors: { Counter } }));
  await cluster.actors('a').Counter('other', { deadline: 30_000 }).add();
  return { cluster, Counter: cluster.actors('a').Counter, running, finish: () => finish() };
};

test('a call or read whose signal is aborted is refused, and a finished call leaves no listener', async () => {
  const { Counter } = await start();
  const signal = AbortSignal.abort('gone');
  for (const call of [() => Counter('k', { signal }).add(), () => Counter.delete('k', { signal }), () => Counter.state('k', { signal })])
    await expect(call()).rejects.toMatchObject({ name: 'RefusedError', code: 'UNAVAILABLE', cause: 'gone' });
  const live = new AbortController().signal;
  expect(await Counter('k', { signal: live }).add()).toBe(1);
  expect(getEventListeners(live, 'abort')).toEqual([]);
});

test('a call that is aborted while its method runs has an unknown outcome, which a retry finds', async () => {
  const { Counter, running, finish } = await start();
  const controller = new AbortController();
  const calling = Counter('k', { signal: controller.signal }).addSlowly();
  await running;
  controller.abort('gone');
  const error = (await calling.catch((thrown) => thrown)) as UnknownOutcomeError;
  expect(error).toMatchObject({ code: 'UNKNOWN_OUTCOME', cause: 'gone' });
  await expect(error.retry({ signal: controller.signal })).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  finish();
  expect([await error.retry(), await Counter.state('k')]).toEqual([1, { count: 1 }]);
});

test.each([{ idempotenceKey: 'k' }, { signal: {} }, 0, 'text', null])('a call with the options %j is refused', async (options) => {
  const { Counter } = await start();
  await expect(Counter('k', options as never).add()).rejects.toMatchObject({ code: 'BAD_OPTION' });
  expect(await Counter.state('k')).toBeUndefined();
});
