import { inspect } from 'node:util';
import { silentLogger } from '@synod/core';
import { type ActorClass, actorContext, DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { ContainerModule } from 'inversify';
import { finalize, firstValueFrom, of, Subject } from 'rxjs';
import { describe, expect, test } from 'vitest';

const initialState = () => ({
  count: 0,
  list: [{ tags: ['a'] }],
  record: { a: 1 } as Record<string, number>,
  map: new Map([['a', { n: 0 }]]),
  set: new Set([{ n: 0 }]),
  date: new Date(0),
});
type State = ReturnType<typeof initialState>;

const start = async (body: (actor: Cart) => unknown) => {
  const errors: string[] = [];
  const logger = { ...silentLogger, error: (line: string) => void errors.push(line) };
  const services = new ContainerModule(({ bind }) => void bind(Cart).toDynamicValue(() => new Cart(body)));
  const bed = await testActors(durableActors({ actors: { Cart } }), { logger, services });
  return { ...bed, errors, cart: bed.actors.Cart('ada') };
};

const sharedList: number[] = [];

class Cart extends DurableActor {
  state = initialState();
  readonly ctx = actorContext(this);
  address = '';
  notes = { lines: [] as string[] };
  cache = new Map<string, number>();
  readonly shared = sharedList;
  readonly wrapper = { shared: sharedList };
  readonly service = { calls: 0, call: () => this.service.calls++ };

  constructor(private readonly body: (actor: Cart) => unknown) {
    super();
  }

  run() {
    return this.body(this);
  }
  touch() {
    this.state.count++;
  }
  read(key: string) {
    return this.stateOf(Cart, key) as unknown as Promise<State>;
  }
  timer() {
    return this.after(1000, 'touch') as unknown as { touch(): void };
  }
  message() {
    return this.send(Cart, 'ben') as unknown as { run(): void };
  }
}

const lostWrite = (text: string) => expect.objectContaining({ code: 'LOST_WRITE', message: expect.stringContaining(text) });

/** Each case takes a reference into the state, and returns a change through it. */
const CHANGES = Object.entries<(state: State) => () => unknown>({
  'an assignment': (state) => () => state.count++,
  'a new key':
    ({ record }) =>
    () =>
      (record.b = 1),
  'a deletion':
    ({ record }) =>
    () =>
      delete record.a,
  'a nested push': ({ list }) => list[0]!.tags.push.bind(list[0]!.tags, 'b'),
  'a shorter length':
    ({ list }) =>
    () =>
      (list.length = 0),
  'an item from a loop': ({ list }) => Object.assign.bind(null, [...list][0]!, { tags: [] }),
  'Map.set':
    ({ map }) =>
    () =>
      map.set('b', { n: 1 }),
  'a value of a Map': ({ map }) => Object.assign.bind(null, map.get('a')!, { n: 1 }),
  'Set.clear':
    ({ set }) =>
    () =>
      set.clear(),
  'an item of a Set': ({ set }) => Object.assign.bind(null, [...set][0]!, { n: 1 }),
  'Date.setFullYear':
    ({ date }) =>
    () =>
      date.setFullYear(2000),
});

describe('a change after the method has returned', () => {
  test.each(CHANGES)('throws and is logged: %s', async (_, prepare) => {
    for (const end of [() => {}, async () => {}]) {
      let late: (() => unknown)[] = [];
      const { cart, errors } = await start((actor) => {
        late = [prepare(actor.state), () => prepare(actor.state)()];
        return end();
      });
      await cart.run();
      for (const change of late) expect(change).toThrow(lostWrite('Cart.run of "Cart/#fdee430d" changed its state after'));
      expect(errors).toEqual([expect.stringContaining('Cart.run')]);
    }
  });

  test('throws for a new state, and for the objects that the method has added, which remain writable for their owner', async () => {
    const [item, entry] = [{ tags: [] as string[] }, { n: 0 }];
    let kept!: Cart;
    const { cart } = await start((actor) => {
      kept = actor;
      actor.state.list.push(item);
      actor.state.map.set('b', entry);
    });
    await cart.run();
    expect(() => (kept.state = initialState())).toThrow(lostWrite('Cart.run'));
    expect(() => kept.state.list[1]?.tags.push('x')).toThrow(lostWrite('Cart.run'));
    expect(() => kept.state.map.get('b')!.n++).toThrow(lostWrite('Cart.run'));
    expect([item.tags.push('x'), ++entry.n, JSON.stringify(kept.state.list)]).toEqual([1, 1, '[{"tags":["a"]},{"tags":[]}]']);
  });

  test('in the teardown of an Observable does not keep its turn from ending', async () => {
    const source = new Subject<number>();
    const { cart, errors, advance } = await start((actor) => source.pipe(finalize(() => actor.state.count++)));
    const calling = cart.run();
    await advance(1, { waitForTurns: false });
    source.next(7);
    source.complete();
    expect(await calling).toBe(7);
    expect(errors).toContainEqual(expect.stringContaining('changed its state after'));
  });
});

describe('a state from stateOf', () => {
  test.each(CHANGES)('fails the turn that changes it, even if the method catches the error: %s', async (_, prepare) => {
    const { cart, actors } = await start(async (actor) => {
      const change = prepare(await actor.read('ben'));
      actor.touch();
      expect(change).toThrow(lostWrite('Cart.run of "Cart/#fdee430d" changed the state of "Cart/#6700869c"'));
    });
    await actors.Cart('ben').touch();
    await expect(cart.run()).rejects.toEqual(lostWrite('which it has only read'));
    expect(await actors.Cart.state('ada')).toBeUndefined();
  });

  test('can be changed once the method has put it into its own state', async () => {
    const { cart, actors } = await start(async (actor) => {
      const other = await actor.read('ben');
      actor.state.list = [...other.list];
      actor.state.map = other.map;
      actor.state.list[0]?.tags.push('own');
      actor.state.map.clear();
      return [other.list, other.map.size];
    });
    await actors.Cart('ben').touch();
    expect(await cart.run()).toEqual([initialState().list, initialState().map.size]);
    expect(await actors.Cart.state('ada')).toMatchObject({ list: [{ tags: ['a', 'own'] }], map: new Map() });
  });

  test.each<[string, (state: State, part: { n: number }) => { n: number } | undefined]>([
    ['map.set', ({ map }, part) => map.set('b', part).get('b')],
    ['map.getOrInsert', ({ map }, part) => map.getOrInsert('b', part)],
    ['map.getOrInsertComputed', ({ map }, part) => map.getOrInsertComputed('b', () => part)],
    ['set.add', ({ set }, part) => [...set.add(part)].at(-1)],
    ['a new Map', (state, part) => (state.map = new Map<string, { n: number }>()).set('b', part).get('b')],
    [
      'a new array',
      (state, part) => {
        const list = Object.assign(state, { extra: [] as (typeof part)[] }).extra;
        return list[list.push(part) - 1];
      },
    ],
    [
      'a record in a Map',
      ({ map }, part) => (map.set('b', Object.assign({ n: 0 }, { part })).get('b') as { n: number; part?: typeof part }).part,
    ],
  ])('can change once it is in the own state, through %s', async (_, store) => {
    const { cart, actors } = await start(async (actor) => {
      const part = (await actor.read('ben')).map.get('a') as { n: number };
      Object.assign(store(actor.state, part) ?? {}, { n: 7 });
    });
    await actors.Cart('ben').touch();
    await cart.run();
    expect(inspect(await actors.Cart.state('ada'), { depth: null })).toContain('{ n: 7 }');
    expect((await actors.Cart.state('ben'))?.map.get('a')).toEqual({ n: 0 });
  });

  test('has collections that can change once they are in the own state, until the method returns', async () => {
    let kept = new Set<{ n: number }>();
    const { cart, actors } = await start(async (actor) => {
      kept = (await actor.read('ben')).set;
      actor.state.map.set('b', kept as never);
      kept.add({ n: 7 });
    });
    await actors.Cart('ben').touch();
    await cart.run();
    expect((await actors.Cart.state('ada'))?.map.get('b')).toEqual(new Set([{ n: 0 }, { n: 7 }]));
    expect(() => kept.clear()).toThrow(lostWrite('which it has only read'));
  });

  test('can be returned, stored and cloned', async () => {
    const { cart, actors } = await start(async (actor) => {
      const other = await actor.read('ben');
      actor.state = structuredClone(other);
      actor.state.map.clear();
      actor.state.list = other.list;
      return other;
    });
    await actors.Cart('ben').touch();
    expect(await cart.run()).toStrictEqual({ ...initialState(), count: 1 });
    expect(await actors.Cart.state('ada')).toStrictEqual({ ...initialState(), count: 1, map: new Map() });
  });
});

test.each(CHANGES)('a state from state$ is read-only, because subscribers share it: %s', async (_, prepare) => {
  const { cart, actors } = await start(() => {});
  await cart.touch();
  expect(prepare((await firstValueFrom(actors.Cart.state$('ada'))) as State)).toThrow(TypeError);
});

describe('a turn', () => {
  test.each<[string, (actor: Cart) => unknown]>([
    ['Cart.run changed the field address', (actor) => (actor.address = 'Mill Lane')],
    ['the field extra', (actor) => Object.assign(actor, { extra: 1 })],
    ['the field notes', (actor) => actor.notes.lines.push('a')],
    ['the field cache', (actor) => actor.cache.set('a', 1)],
    ['its property "-1" would be lost', ({ state }) => (state.list[-1] = { tags: [] })],
    ['this.after(…) without a method', (actor) => actor.timer()],
    ['startTask(…) without a method', (actor) => actor.ctx.startTask('work')],
  ])('fails with "%s"', async (text, mistake) => {
    const { cart, actors } = await start((actor) => void [actor.touch(), mistake(actor)]);
    await expect(cart.run()).rejects.toEqual(lostWrite(text));
    expect(await actors.Cart.state('ada')).toBeUndefined();
  });

  test('may create a stub for a loop that turns out to be empty', async () => {
    const { cart } = await start((actor) => void actor.message());
    await expect(cart.run()).resolves.toBeUndefined();
  });

  test('may change services, shared data, and data that it puts into the state', async () => {
    const { cart, actors } = await start((actor) => {
      actor.service.call();
      actor.shared.push(1);
      actor.notes.lines.push('b');
      actor.state.list = [{ tags: actor.notes.lines }];
    });
    await cart.run();
    expect((await actors.Cart.state('ada'))?.list).toEqual([{ tags: ['b'] }]);
  });

  test.each([
    ['returned a generator', () => (function* () {})()],
    ['resolved with an Observable', async () => of(1)],
  ])('of a message that has %s becomes a dead letter', async (text, result) => {
    let isSender = true;
    const { cart, actors, advance } = await start((actor) => {
      if (!isSender) return result();
      isSender = false;
      return actor.message().run();
    });
    await cart.run();
    await advance();
    expect(await actors.deadLetters.list()).toMatchObject([{ attempts: 1, error: lostWrite(text) }]);
  });
});

test.each<[string, ActorClass]>([
  [
    'the generator method items',
    class extends DurableActor {
      *items() {}
    },
  ],
  [
    'the generator method pages',
    class extends DurableActor {
      async *pages() {}
    },
  ],
  [
    'Declare them static',
    class extends DurableActor {
      readonly migrations = [(state: object) => state];
    },
  ],
])('a class is refused at the start with "%s"', async (text, Actor) => {
  const starting = async () => testActors(durableActors({ actors: { Actor } }));
  await expect(starting()).rejects.toMatchObject({ code: 'BAD_ACTOR', message: expect.stringContaining(text) });
});
