import { randomUUID } from 'node:crypto';
import { inspect } from 'node:util';
import { runInNewContext, runInThisContext } from 'node:vm';
import { type ActorClass, DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { describe, expect, test } from 'vitest';
import { RegisteredClass } from '../../packages/durable-actors/src/api/registered-class.js';
import type { RuntimeContext } from '../../packages/durable-actors/src/context/runtime-context.js';
import { decodeValue, encodeValue } from '../../packages/durable-actors/src/encoding/values.js';
import { decodeState } from '../../packages/durable-actors/src/state/committed-state.js';
import type { ActorRecord } from '../../packages/durable-actors/src/store/actor-record.js';
import { runTurn } from './run-turn.js';

type Fields = Record<string, unknown>;

/** Returns a class whose only method runs `body`. `alias` is the initial state, which its constructor has kept. */
const classOf = <State extends object>(
  initial: () => State,
  body: (actor: { state: State; readonly alias: State }) => unknown = () => {},
  migrations: readonly ((state: Fields) => object)[] = [],
) =>
  class extends DurableActor {
    static migrations = migrations;
    readonly alias = initial();
    state = this.alias;
    run() {
      return body(this);
    }
  };

/** Runs a turn, and returns the state that it stores. */
const storedBy = async (type: ActorClass, stored?: string): Promise<string | undefined> => {
  const { effects, error } = await runTurn(type, stored);
  if (error !== undefined) throw error;
  return effects?.state;
};

/** Returns the state that a method sees, and checks that reading it writes nothing. */
const seenBy = async (initial: Fields, stored: string | undefined, ...migrations: ((state: Fields) => object)[]): Promise<unknown> => {
  let seen: unknown;
  const reader = classOf(
    () => initial,
    ({ state }) => void (seen = structuredClone(state)),
    migrations,
  );
  expect(await storedBy(reader, stored)).toBeUndefined();
  return seen;
};

const replacing = (initial: Fields, state: Fields) =>
  classOf(
    () => initial,
    (actor) => void (actor.state = state),
  );

describe('a write through a reference to the initial state', () => {
  const initial = () => ({
    count: 0 as number | undefined,
    list: [{ tags: ['a'] }],
    map: new Map([['a', { n: 0 }]]),
    set: new Set<number>(),
    date: new Date(0),
    bytes: new Float64Array(2),
    buffer: new ArrayBuffer(1),
  });
  type State = ReturnType<typeof initial>;

  test.each<[string, (alias: State) => unknown]>([
    ['count', (alias) => (alias.count = undefined)],
    ['extra', (alias) => Object.assign(alias, { extra: 1 })],
    ['buffer', (alias) => Reflect.deleteProperty(alias, 'buffer')],
    ['list', ({ list }) => list.pop()],
    ['list', ({ list }) => list[0]?.tags.push('b')],
    ['map', ({ map }) => map.set('b', { n: 0 })],
    ['map', ({ map }) => Object.assign(map.get('a') ?? {}, { n: 1 })],
    ['set', ({ set }) => set.add(1)],
    ['date', ({ date }) => date.setTime(1)],
    ['bytes', ({ bytes }) => bytes.fill(1, 1)],
    ['buffer', ({ buffer }) => new Uint8Array(buffer).fill(1)],
  ])('fails the turn: state.%s (%#)', async (field, write) => {
    const stored = await storedBy(classOf(initial, ({ state }) => (state.count = 1)));
    const types = [classOf(initial, ({ alias }) => void write(alias)), classOf(initial, async ({ alias }) => void write(await alias))];
    for (const type of types)
      for (const state of [undefined, stored])
        await expect(storedBy(type, state)).rejects.toMatchObject({
          code: 'LOST_WRITE',
          message: expect.stringContaining(`Actor.run changed state.${field} `),
        });
  });

  test.each<(actor: { state: { list: number[] }; alias: { list: number[] } }) => unknown>([
    (actor) => (actor.state = actor.alias).list.push(1),
    (actor) => (actor.state.list = actor.alias.list).push(1),
    (actor) => actor.alias.list.push(1) && (actor.state = structuredClone(actor.alias)),
  ])('is stored if the method puts the result into its state: %#', async (body) => {
    expect(await storedBy(classOf(() => ({ list: [] as number[] }), body))).toBe('0:{"list":[1]}');
  });

  test('is not inferred from a getter', async () => {
    const initial = () => ({
      count: 0,
      get fresh() {
        return [];
      },
    });
    expect(await storedBy(classOf(initial, async ({ state }) => void state.count++))).toBe('0:{"count":1,"fresh":[]}');
  });

  test('fails an async turn that changes a shared default instead of its state', async () => {
    const shared = { limit: 1 };
    const type = classOf(
      () => ({ shared }),
      async () => void (shared.limit += await 1),
    );
    const { actors } = await testActors(durableActors({ actors: { Actor: type } }));
    await expect(actors.Actor('a').run()).rejects.toMatchObject({ code: 'LOST_WRITE', message: expect.stringContaining('state.shared') });
  });
});

describe('a turn that changes nothing', () => {
  const sources = [() => randomUUID(), () => Date.now(), () => new Date()];

  test.each(sources)('stores a default or migration that is not repeatable: %s', async (source) => {
    let seen: unknown;
    const read = ({ state }: { state: Fields }): void => void (seen = { ...state });
    const withDefault = classOf((): Fields => ({ count: 0, value: source() }), read);
    const withMigration = classOf((): Fields => ({ count: 0, value: 0 }), read, [(state) => ({ ...state, value: source() })]);
    for (const [type, before] of [
      [withDefault, undefined],
      [withDefault, '0:{"count":1}'],
      [withMigration, '0:{"count":1}'],
    ] as const) {
      const stored = await storedBy(type, before);
      expect(decodeValue(stored?.slice(2) ?? '')).toEqual(seen);
      expect(await storedBy(type, stored)).toBeUndefined();
    }
  });

  const initial = () => ({
    status: 'none',
    createdAt: new Date(),
    invitation: { uses: 3, code: randomUUID() },
    tags: ['new'],
    roles: new Set(['user']),
    limits: new Map([['seats', { max: 2 }]]),
  });
  type Actor = { state: ReturnType<typeof initial> };

  test.each<(actor: Actor) => unknown>([
    () => {},
    ({ state }) => state.status,
    async (actor) => (await actor).state.invitation.uses,
    ({ state }) => [state.tags, state.roles, state.limits],
    ({ state }) => void expect(inspect(state)).toContain("tags: [ 'new' ]"),
  ])('does not create an actor if it uses only the fields that every load agrees on: %s', async (body) => {
    expect(await storedBy(classOf(initial, body))).toBeUndefined();
  });

  test.each<(actor: Actor) => unknown>([
    ({ state }) => state.invitation.code,
    ({ state }) => state.invitation,
    ({ state }) => structuredClone(state),
    async (actor) => (await actor).state.invitation.code,
  ])('creates an actor with the random value that it has returned: %s', async (body) => {
    const { outcome, effects } = await runTurn(classOf(initial, body));
    const { invitation } = decodeValue(effects?.state?.slice(2) ?? '') as Actor['state'];
    expect(JSON.stringify(decodeValue(outcome.slice(1)))).toContain(invitation.code);
  });

  test.each<(actor: Actor) => unknown>([
    ({ state }) => (state.status = 'none'),
    ({ state }) => (state.invitation.uses = 3),
    ({ state }) => (state.tags[0] = 'new'),
    ({ state }) => state.roles.add('user'),
    ({ state }) => state.limits.set('seats', { max: 2 }),
    ({ state }) => Object.assign(state.limits.get('seats') ?? {}, { max: 2 }),
  ])('creates an actor with a random default if it assigns an equal value: %s', async (body) => {
    const stored = await storedBy(classOf(initial, body));
    expect(decodeValue(stored?.slice(2) ?? '')).toEqual({
      ...initial(),
      createdAt: expect.any(Date),
      invitation: { uses: 3, code: expect.any(String) },
    });
  });

  test('creates an actor if a field differs for the first time, since its use was not tracked', async () => {
    let loads = 0;
    const stored = await storedBy(classOf(() => ({ rare: ++loads > 2 })));
    expect(stored).toBe('0:{"rare":false}');
  });

  test('does not create every actor if the name of a random field depends on the key', async () => {
    class Team extends DurableActor {
      state = { status: 'none', codes: { [this.key]: randomUUID() } };
      status() {
        return this.state.status;
      }
      code() {
        return this.state.codes[this.key];
      }
    }
    const { actors } = await testActors(durableActors({ actors: { Team } }));
    for (const key of ['a', 'b', 'c', 'd', 'e']) await actors.Team(key).status();
    expect(await actors.Team('f').code()).toBe(await actors.Team('f').code());
    // The second key shows that the names differ.
    expect((await actors.Team.keys()).sort()).toEqual(['b', 'f']);
  });

  test('writes nothing if the initial state depends on the key, or only the order of the fields differs', async () => {
    class Named extends DurableActor {
      state = { name: this.key };
      run() {}
    }
    expect(await storedBy(Named)).toBeUndefined();
    expect(await storedBy(replacing({ a: 1, b: 2 }, { b: 2, a: 1 }))).toBeUndefined();
  });
});

describe('the fields of a union', () => {
  const NEW = { status: 'new', draft: '' };
  const PAID = { status: 'paid', receipt: 'r' };
  const paid = () => storedBy(replacing(NEW, PAID));

  test('are loaded as the last turn left them', async () => {
    expect(await seenBy(NEW, await paid())).toStrictEqual(PAID);
    expect(await storedBy(replacing(NEW, NEW), await paid())).toBe('0:{"status":"new","draft":""}');
  });

  test('are listed for nodes of 0.14, which hide other undeclared fields', async () => {
    expect(await paid()).toBe('0:{"status":"paid","receipt":"r","__synod__":{"added":["receipt"],"removed":["draft"]}}');
  });

  test('reach a migration, which can add others', async () => {
    const rename = ({ receipt, ...rest }: Fields) => ({ ...rest, receipts: [receipt], names: Object.keys(rest) });
    expect(await seenBy(NEW, await paid(), rename)).toStrictEqual({ status: 'paid', receipts: ['r'], names: ['status'] });
  });

  test('are read from a state of 0.14, also after a rewrite by 0.6, which restores missing defaults', async () => {
    const rewrite = async (changes: Fields): Promise<string> =>
      `0:${encodeValue('state', { ...PAID, draft: undefined, __synod__: { added: ['receipt'], removed: ['draft'] }, ...changes })}`;
    expect(await seenBy(NEW, await rewrite({ status: 'sent' }))).toStrictEqual({ status: 'sent', receipt: 'r' });
    expect(await seenBy(NEW, await rewrite({ draft: 'd' }))).toStrictEqual({ ...PAID, draft: 'd' });
  });

  test('are not inferred from a state of Synod 0.6', async () => {
    const stored = `0:${encodeValue('state', { draft: undefined, retired: 1 })}`;
    expect(await seenBy(NEW, stored)).toStrictEqual({ status: 'new', draft: undefined, retired: 1 });
    expect(await seenBy(NEW, stored, (state) => state)).toStrictEqual({ status: 'new', draft: undefined, retired: 1 });
  });
});

test('state$ fails as state() does if its node cannot load the state', async () => {
  const failing = classOf(() => ({ n: 0 }), () => {}, [() => JSON.parse('{')]);
  const first = await testActors(durableActors({ actors: { Actor: replacing({ n: 0 }, { n: 1 }) } }));
  await first.actors.Actor('a').run();
  const { actors, advance } = await first.deploy(durableActors({ actors: { Actor: failing } }));
  const errors: unknown[] = [];
  for (let i = 0; i < 2; i++) actors.Actor.state$('a').subscribe({ error: (error) => errors.push(error) });
  await advance();
  expect(errors).toEqual([expect.any(SyntaxError), expect.any(SyntaxError)]);
  await expect(actors.Actor.state('a')).rejects.toThrow(SyntaxError);
});

test.each([
  ['a string', 'x'.repeat(3e6)],
  ['bytes', new Uint8Array(3e6)],
])('a method can read and shrink a state that a migration has grown far beyond the limit with %s', async (_, large) => {
  const grown = (body: (actor: { state: Fields }) => unknown) => classOf<Fields>(() => ({ data: 0 }), body, [() => ({ data: large })]);
  const stored = '0:{"data":1}';
  expect(
    await storedBy(
      grown(({ state }) => void state.data),
      stored,
    ),
  ).toBeUndefined();
  expect(
    await storedBy(
      grown(({ state }) => void (state.data = (state.data as string).length)),
      stored,
    ),
  ).toBe('1:{"data":3000000}');
});

test('state$ and state() fail on a state that newer code has migrated', async () => {
  const newer = classOf(
    () => ({ n: 0 }),
    ({ state }) => state.n++,
    [(state) => state],
  );
  const first = await testActors(durableActors({ actors: { Actor: newer } }));
  await first.actors.Actor('a').run();
  const { actors, advance } = await first.deploy(durableActors({ actors: { Actor: classOf(() => ({ n: 0 })) } }));
  const events: unknown[] = [];
  actors.Actor.state$('a').subscribe({ next: (state) => events.push(state), error: (error) => events.push(error) });
  await advance();
  expect(events).toMatchObject([{ code: 'NEWER_VERSION' }]);
  await expect(actors.Actor.state('a')).rejects.toMatchObject({ code: 'NEWER_VERSION' });
});

test('a node without the services of a class reads its state, with the defaults that need none', async () => {
  class Early extends DurableActor {
    readonly log: unknown;
    state = { total: 0, notes: [] };
    constructor(logger: { child(): unknown }) {
      super();
      this.log = logger.child();
    }
  }
  class Late extends DurableActor {
    static migrations = [({ total }: { total: number }) => ({ total: 100 * total })];
    readonly state: { total: number; limit: number };
    constructor(config: { limit: number }) {
      super();
      this.state = { total: 0, limit: config.limit };
    }
  }
  const stateOf = (type: ActorClass): unknown => {
    const context = { createActor: () => new type() } as unknown as RuntimeContext;
    return decodeState(context, new RegisteredClass('Order', type), { actor: 'Order/o', state: '0:{"total":25}' } as ActorRecord);
  };
  expect([stateOf(Early), stateOf(Late)]).toEqual([{ total: 25, notes: [] }, { total: 2500 }]);
});

test('data of another realm is stored like that of this realm, and its class instances are refused', async () => {
  const storing = (data: unknown) =>
    classOf(
      (): Fields => ({ data: 0 }),
      ({ state }) => void (state.data = data),
    );
  for (const source of ['({ lines: [{ cents: 100 }] })', '[new Date(5), new Map([[1, new Set([{}])]]), Uint8Array.of(7).buffer]'])
    expect(await storedBy(storing(runInNewContext(source)))).toBe(String(await storedBy(storing(runInThisContext(source)))));
  const { error } = await runTurn(storing(runInNewContext('new Set([new (class Receipt { id = 1 })()])')));
  expect(error?.message).toContain('an instance of Receipt');
});
