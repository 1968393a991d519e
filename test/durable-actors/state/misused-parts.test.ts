import { DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { freezeShared } from '../../../packages/durable-actors/src/state/read-only-objects.js';
import { anyBuiltInCalls, everyKindOfPart } from '../../support/random-built-in-calls.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';

type State = ReturnType<typeof everyKindOfPart>;

const start = async () => {
  let body = (_: State): unknown => undefined;
  class Actor extends DurableActor {
    state = everyKindOfPart();
    run() {
      return body(this.state);
    }
  }
  const { actors } = await testActors(durableActors({ actors: { Actor } }));
  return (key: string, next: typeof body): Promise<unknown> => {
    body = next;
    return actors.Actor(key).run();
  };
};

test('a method that freezes the collections and dates of its state, as immer does, commits', async () => {
  const run = await start();
  await run('key', (state) => void [state.set.add('b'), state.map, state.date].map(Object.freeze));
  expect(await run('key', ({ set }) => set.add('c').size)).toBe(4);
});

test.each([
  ['arrays', (inner: unknown) => [inner]],
  ['objects', (inner: unknown) => ({ inner })],
  ['maps', (inner: unknown) => new Map([[1, inner]])],
])('a state of deeply nested %s fails its turn with the limit', async (_, wrap) => {
  const run = await start();
  const refusal = { code: 'NOT_PLAIN_DATA', message: expect.stringContaining('more than 1000 levels') };
  for (const length of [1050, 20_000])
    await expect(run('key', (state) => void (state.other = Array.from({ length }).reduce(wrap, 1)))).rejects.toMatchObject(refusal);
});

test('whatever a method does with built-in methods, its actor serves the next call', async () => {
  const run = await start();
  for (const [i, calls] of (await fc.sample(anyBuiltInCalls, { seed: FIRST_SEED, numRuns: byTier(100, 5000) })).entries()) {
    await Promise.allSettled([run(`key ${i}`, calls)]);
    expect(await run(`key ${i}`, () => 'served')).toBe('served');
  }
});

test('getOrInsert changes neither a state that subscribers share, nor one whose method has returned', async () => {
  const run = await start();
  const maps = [freezeShared(new Map<unknown, unknown>())];
  await run('key', ({ map }) => void maps.push(map));
  for (const map of maps) {
    expect(() => map.getOrInsert('b', 1)).toThrow(/read-only|after the method had returned/);
    expect(() => map.getOrInsertComputed('b', () => 1)).toThrow(/read-only|after the method had returned/);
  }
});
