import { createRequire } from 'node:module';
import { replicated } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { describe, expect, test } from 'vitest';

const require = createRequire(import.meta.url);
const [{ produce, enableMapSet }, { z }, _, { DateTime }, Decimal, { nanoid }, uuid, isEqual, { dequal }] = [
  require('immer'),
  require('zod'),
  require('lodash'),
  require('luxon'),
  require('decimal.js'),
  require('nanoid'),
  require('uuid'),
  require('fast-deep-equal'),
  require('dequal'),
];
enableMapSet();

const address = () => ({ street: '1 Mill Lane', lines: [{ n: 1 }], since: new Date(0) });
const initial = () => ({ address: address(), tags: new Map([['a', { n: 1 }]]), price: '0.1', other: null as unknown });
type State = ReturnType<typeof initial>;
type Body = (state: State) => unknown;

const logger = { info() {}, warn() {}, error() {}, debug() {} };

/** Each returns a function that runs its argument as one call. */
const RUNNERS: Record<string, () => Promise<(body: Body) => Promise<unknown>>> = {
  async 'a command'() {
    let current: Body;
    const value = testValue(replicated({ initial: initial(), commands: { run: (state) => current(state) } }), { logger });
    return async (body) => {
      current = body;
      return value.run();
    };
  },
  async "an actor's method"() {
    let current: Body;
    class Actor extends DurableActor {
      state = initial();
      run() {
        return current(this.state);
      }
    }
    const { actors } = await testActors(durableActors({ actors: { Actor } }));
    return (body) => {
      current = body;
      return actors.Actor('key').run();
    };
  },
};

const schema = z.object({ street: z.string(), lines: z.array(z.record(z.string(), z.number())).readonly(), since: z.date().readonly() });
const compareWith =
  (compare: (one: unknown, other: unknown) => boolean): Body =>
  (state) =>
    [address(), { ...address(), lines: [{ n: 2 }] }].flatMap((other) => [compare(state.address, other), compare(other, state.address)]);

describe.each(Object.entries(RUNNERS))('in %s', (__, start) => {
  test.each<[string, Body]>([
    ['immer on a part', (state) => (state.address = produce(state.address, (draft: State['address']) => void draft.lines.push({ n: 2 })))],
    ['immer on a Map', (state) => void (state.tags = produce(state.tags, (draft: State['tags']) => void draft.set('b', { n: 2 })))],
    [
      'immer on the state',
      (state) =>
        void Object.assign(
          state,
          produce(state, (draft: State) => void draft.address.lines[0]!.n++),
        ),
    ],
    ['zod', (state) => (state.other = schema.parse(state.address))],
    ['lodash.merge', (state) => void _.merge(state, { address: { lines: [{ m: 2 }] }, other: { a: 1 } })],
    ['lodash.set', (state) => void _.set(state, 'other.a[0].b', _.sortBy(state.address.lines, 'n').length)],
    ['lodash.cloneDeep', (state) => void (state.other = _.cloneDeep(state))],
    ['lodash.isEqual', compareWith(_.isEqual)],
    ['fast-deep-equal', compareWith(isEqual)],
    ['dequal', compareWith(dequal)],
    ['dequal on a Map', (state) => dequal(state.tags, initial().tags)],
    ['luxon', (state) => (state.other = DateTime.fromJSDate(state.address.since).plus({ days: 1 }).toJSDate())],
    ['decimal.js', (state) => (state.price = new Decimal(state.price).plus('0.2').toString())],
  ])('%s does what it does on ordinary data', async (___, body) => {
    const [run, ordinary] = [await start(), initial()];
    expect(await run(body)).toEqual(body(ordinary));
    expect(await run((state) => state)).toEqual(ordinary);
  });

  test.each<[string, () => string]>([
    ['nanoid', () => nanoid()],
    ['uuid.v4', () => uuid.v4()],
    ['uuid.v7', () => uuid.v7()],
    ['luxon', () => DateTime.now().toISO() + Math.random()],
  ])('%s gives a new id in each call, which is stored', async (___, create) => {
    const run = await start();
    const ids = [await run((state) => (state.other = create())), await run((state) => (state.other = create()))];
    expect(new Set(ids).size).toBe(2);
    expect(await run((state) => state.other)).toBe(ids[1]);
  });
});

test("a command that returns the result of immer's produce is refused, and the next one runs", async () => {
  const run = await RUNNERS['a command']!();
  await expect(run((state) => produce(state, (draft: State) => void (draft.price = '2')))).rejects.toThrow('it returned the next state');
  expect(await run((state) => state.price)).toBe('0.1');
});
