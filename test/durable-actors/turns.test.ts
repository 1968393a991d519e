import { RefusedError } from '@synod/core';
import { DurableActor, durableActors, MethodError } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import fastify from 'fastify';
import { Container, ContainerModule, decorate, inject } from 'inversify';
import { delay, firstValueFrom, of } from 'rxjs';
import { describe, expect, expectTypeOf, onTestFinished, test } from 'vitest';
import { deferred } from './deferred.js';

class Counter extends DurableActor {
  state = { count: 0, value: undefined as unknown };

  add(by: number) {
    return (this.state.count += by);
  }
  async addLater(by: number) {
    const before = this.state.count;
    await Promise.resolve();
    return (this.state.count = before + by);
  }
  stream() {
    return of(1, 2, 3).pipe(delay(1));
  }
  fail(thrown: unknown) {
    this.state.count++;
    this.send(Counter, 'other').add(1);
    this.after(1).add(1);
    throw thrown;
  }
  store(value: unknown) {
    this.state.value = value;
  }
  name() {
    return this.key;
  }
  peek(key: string) {
    return this.stateOf(Counter, key);
  }
  remove() {
    this.deleteSelf();
  }
}

const counters = durableActors({ actors: { Counter } });

/** Runs `body` as the only method of an actor, with the actor's protected members exposed. */
const runInTurn = async (body: (actor: Exposed) => unknown, options: { turnTimeout?: number } = {}) => {
  class Probe extends Exposed {
    run() {
      return body(this);
    }
  }
  const bed = await testActors(durableActors({ actors: { Probe, Counter }, ...options }));
  return { bed, run: () => bed.actors.Probe('p').run() };
};

class Exposed extends DurableActor {
  state: Record<string, unknown> = { value: 0 };
  get turn() {
    return { signal: this.signal, notify: () => this.send(Counter, 'c').add(1) };
  }
}

describe('a turn', () => {
  test('runs on the state of the previous one, even if methods await', async () => {
    const { actors } = await testActors(counters);
    const counter = actors.Counter('a');
    expect(await Promise.all([counter.addLater(1), counter.add(10), counter.addLater(100), counter.add(1000)])).toEqual([1, 11, 111, 1111]);
    expect(await actors.Counter('b').add(2)).toBe(2);
  });

  test('that returns an Observable has its last value as the result', async () => {
    expect(await (await testActors(counters)).actors.Counter('a').stream()).toBe(3);
  });

  test('that throws has no effect, and its caller gets the message and code', async () => {
    const { actors, advance } = await testActors(counters);
    const error = await actors
      .Counter('a')
      .fail({ code: 'OVERDRAWN', message: 'only 5 € left' })
      .catch((thrown) => thrown);
    expect(error).toBeInstanceOf(MethodError);
    expect(error).toBeInstanceOf(RefusedError);
    expect(error).toMatchObject({ code: 'OVERDRAWN', message: 'only 5 € left' });
    await expect(actors.Counter('a').fail(null)).rejects.toMatchObject({ code: 'METHOD_THREW', message: 'null' });
    await advance(1000);
    expect(await actors.stats()).toEqual({ actors: 0, messages: 0, timers: 0, deadLetters: 0, bytes: 0 });
  });

  test('that times out is aborted, can no longer commit or send, and does not delay other actors', async () => {
    const gate = deferred();
    const ended = deferred<unknown>();
    let signal: AbortSignal | undefined;
    const { bed, run } = await runInTurn(
      async (actor) => {
        signal = actor.turn.signal;
        actor.turn.notify();
        await gate.promise;
        actor.state.value = 1;
        await Promise.resolve().then(actor.turn.notify).catch(ended.resolve);
      },
      { turnTimeout: 1000 },
    );
    const outcome = run().catch((error) => error);
    expect(await bed.actors.Counter('fast').add(1)).toBe(1);
    await bed.advance(1000, { waitForTurns: false });
    expect(await outcome).toMatchObject({ code: 'TURN_TIMEOUT' });
    expect(signal?.reason).toMatchObject({ code: 'TURN_TIMEOUT' });
    gate.resolve();
    expect(await ended.promise).toMatchObject({ code: 'NOT_IN_TURN' });
    await bed.advance(1000);
    expect([await bed.actors.Probe.state('p'), await bed.actors.Counter.state('c')]).toEqual([undefined, undefined]);
  });

  test.each([
    ['at once', (call: () => unknown) => void call()],
    ['after an await', (call: () => unknown) => Promise.resolve().then(call)],
  ])('cannot call an actor through the client %s', async (_, body) => {
    const { bed, run } = await runInTurn(() => body(() => bed.actors.Counter('c').add(1)));
    // The second run knows whether the method is async.
    for (let i = 0; i < 2; i++)
      await expect(run()).rejects.toMatchObject({ code: 'CALL_IN_TURN', message: expect.stringContaining('this.send') });
    expect(await bed.actors.Counter('c').add(0)).toBe(0);
  });

  test('reads the committed state of another actor without waiting for its turn', async () => {
    const { actors } = await testActors(counters);
    await Promise.all([actors.Counter('a').add(1), actors.Counter('b').add(2)]);
    const seen = await Promise.all([actors.Counter('a').peek('b'), actors.Counter('b').peek('a'), actors.Counter('a').peek('none')]);
    expect(seen.map((state) => state?.count)).toEqual([2, 1, undefined]);
  });
});

describe('state', () => {
  test('keeps all plain data', async () => {
    const { actors } = await testActors(counters);
    const value = { map: new Map([[1, new Set(['x'])]]), date: new Date(5), big: 2n ** 60n, text: '\ufeffé\ud800', none: undefined };
    await actors.Counter('a').store(value);
    expect((await actors.Counter.state('a'))?.value).toStrictEqual(value);
  });

  test.each([[Number.NaN], [[undefined]], [{ list: ['"\\', '\ud800', 1.5, null] }], [Buffer.of(1, 255)], ['~']])(
    'keeps %o, whether or not JSON would',
    async (value) => {
      const { actors } = await testActors(counters);
      await actors.Counter('a').store(value);
      expect((await actors.Counter.state('a'))?.value).toEqual(value);
    },
  );

  test.each([[-0], [Uint8Array.of(1)], [new ArrayBuffer(2)], [Object.create(null)], [new Array(2)], [Float64Array.of(0.5)]])(
    'keeps the exact type of %o',
    async (value) => {
      const { actors } = await testActors(counters);
      await actors.Counter('a').store(value);
      const stored = (await actors.Counter.state('a'))?.value;
      expect(stored).toStrictEqual(value);
      expect(Object.getPrototypeOf(stored)).toBe(Object.getPrototypeOf(value));
    },
  );

  const cyclic: unknown[] = [];
  cyclic.push(cyclic);
  test.each([
    [{ items: [1, { run() {}, id: 1 }] }, 'NOT_PLAIN_DATA', 'state.value.items[1].run is a function'],
    [
      {
        url: new (class Money {
          cents = 5;
        })(),
      },
      'NOT_PLAIN_DATA',
      'state.value.url is an instance of Money',
    ],
    [Promise.resolve(), 'NOT_PLAIN_DATA', 'state.value is a Promise'],
    [cyclic, 'NOT_PLAIN_DATA', 'contains itself'],
    ['x'.repeat(200_000), 'TOO_LARGE', 'state of 200018 bytes, but the limit is 131072'],
  ])('that cannot be stored fails the turn with its path or size: %#', async (value, code, message) => {
    const { bed, run } = await runInTurn((actor) => void (actor.state.value = value));
    await expect(run()).rejects.toMatchObject({ code, message: expect.stringContaining(message) });
    expect(await bed.actors.Probe.state('p')).toBeUndefined();
  });

  test('cannot have the reserved field', async () => {
    const { run } = await runInTurn((actor) => void (actor.state.__synod__ = 1));
    await expect(run()).rejects.toMatchObject({ code: 'NOT_PLAIN_DATA', message: expect.stringContaining('state.__synod__ is reserved') });
  });

  test("accepts Fastify's query and params, also within values that JSON would alter", async () => {
    const { actors } = await testActors(counters);
    const server = fastify();
    onTestFinished(() => server.close());
    server.get('/:id', async ({ query, params }) => {
      for (const wrap of [(value: unknown) => value, (value: unknown) => ({ list: [value] }), (value: unknown) => new Map([[1, value]])])
        for (const value of [query, params] as object[]) {
          await actors.Counter('a').store(wrap(value));
          expect((await actors.Counter.state('a'))?.value).toStrictEqual(wrap({ ...value }));
        }
      return 'stored';
    });
    for (const url of ['/7', '/7?tag=a&tag=b&toJSON=c']) expect((await server.inject(url)).body).toBe('stored');
  });

  test('is streamed from its current value on, until it is deleted', async () => {
    const { actors, advance } = await testActors(counters);
    const counts: unknown[] = [];
    actors.Counter.state$('a').subscribe((state) => counts.push(state?.count));
    for (const change of [
      () => {},
      () => actors.Counter('a').add(1),
      () => actors.Counter('a').add(0),
      () => actors.Counter('a').remove(),
    ]) {
      await change();
      await advance();
    }
    expect(counts).toEqual([undefined, 1, undefined]);
  });
});

describe('keys', () => {
  test('can be any strings, and are listed in pages', async () => {
    const { actors } = await testActors(counters);
    const keys = ['', '__proto__', 'a/b', '#"', '\ud800', '\ud801', '\ufeffx', 'x', '😀', ...Array.from({ length: 50 }, (_, i) => `k${i}`)];
    for (const key of keys) expect([await actors.Counter(key).add(1), await actors.Counter(key).name()]).toEqual([1, key]);
    await actors.Counter('only read').name();
    await actors.Counter.delete('k0');

    const listed: string[] = [];
    for (
      let page = await actors.Counter.keys({ limit: 7 });
      page.length > 0;
      page = await actors.Counter.keys({ limit: 7, after: page.at(-1) })
    )
      listed.push(...page);
    expect(listed.sort()).toEqual(keys.filter((key) => key !== 'k0').sort());
  });

  test('all follow the empty key', async () => {
    const { actors } = await testActors(counters);
    await Promise.all(Array.from({ length: 50 }, (_, i) => actors.Counter(`k${i}`).add(1)));
    expect(await actors.Counter.keys({ after: '' })).toHaveLength(50);
  });

  test('of other types are refused', async () => {
    const { actors } = await testActors(counters);
    await expect(actors.Counter(7 as never).add(1)).rejects.toMatchObject({ code: 'BAD_KEY' });
  });
});

test.each(['constructor', 'send', 'deleteSelf', '__proto__', 'toString', 'state', ''])('%j cannot be called', async (method) => {
  const { actors } = await testActors(counters);
  expect(Reflect.get(actors.Counter('a'), method)).toBeUndefined();
  await expect(firstValueFrom(actors.Counter.call$('a', method as 'name', []))).rejects.toMatchObject({ code: 'NO_SUCH_METHOD' });
});

describe('services', () => {
  class Greeter extends DurableActor {
    state = { owner: this.key };
    constructor(private readonly greeting: string) {
      super();
    }
    greet() {
      return `${this.greeting}, ${this.state.owner}`;
    }
  }
  decorate(inject('greeting'), Greeter, 0);
  const greeters = durableActors({ actors: { Greeter } });

  const container = new Container();
  container.bind('greeting').toConstantValue('hello');
  const asyncModule = new ContainerModule(({ bind }) => {
    bind('greeting')
      .toDynamicValue(async () => 'hello')
      .inSingletonScope();
  });

  test.each([container, asyncModule])('are injected into the constructor: %#', async (services) => {
    expect(await (await testActors(greeters, { services })).actors.Greeter('ada').greet()).toBe('hello, ada');
  });

  test('need no decorators if the class is bound, but it must not be a singleton', async () => {
    const bound = new Container();
    const binding = bound.bind(Greeter).toDynamicValue(() => new Greeter('hi'));
    expect(await (await testActors(greeters, { services: bound })).actors.Greeter('ada').greet()).toBe('hi, ada');
    binding.inSingletonScope();
    await expect(testActors(greeters, { services: bound })).rejects.toMatchObject({ code: 'BAD_ACTOR' });
  });

  test('that are missing fail the start', async () => {
    await expect(testActors(greeters)).rejects.toMatchObject({ code: 'BAD_ACTOR', message: expect.stringContaining('greeting') });
  });
});

test.each([
  [{ actors: {} }, 'BAD_OPTION'],
  [{ actors: { Counter }, turnTimout: 5 }, 'BAD_OPTION'],
  [{ actors: { Counter }, maxAttempts: 0 }, 'BAD_OPTION'],
  [{ actors: { stats: Counter } }, 'BAD_OPTION'],
  [{ actors: { 'a/b': Counter } }, 'BAD_OPTION'],
  [{ actors: { Counter, Twin: Counter } }, 'BAD_OPTION'],
  [{ actors: { Plain: class {} } }, 'BAD_ACTOR'],
  [{ actors: { Counter: new Counter() } }, 'BAD_ACTOR'],
  [{ actors: { Counter }, name: 'a b' }, 'BAD_GROUP_NAME'],
])('an invalid definition is refused: %#', (options, code) => {
  expect(() => durableActors(options as never)).toThrow(expect.objectContaining({ code }));
});

test('clients, messages and timers have the types of the class', async () => {
  class Typed extends DurableActor {
    state = { total: 0 };
    async add(by: number, note?: string) {
      expectTypeOf(() => this.after(1).add).returns.toEqualTypeOf<(by: number, note?: string) => void>();
      expectTypeOf(() => this.send(Counter, 'a').add).returns.toEqualTypeOf<(by: number) => void>();
      expectTypeOf((await this.stateOf(Typed, 'a'))?.total).toEqualTypeOf<number | undefined>();
      return `${by} ${note}`;
    }
    protected hidden() {}
  }
  const { actors } = await testActors(durableActors({ actors: { Typed, Counter } }));
  expectTypeOf(actors.Typed('a')).toEqualTypeOf<{ readonly add: (by: number, note?: string) => Promise<string> }>();
  expectTypeOf(actors.Counter('a').stream).returns.toEqualTypeOf<Promise<number>>();
  expectTypeOf(actors.Typed.state).returns.toEqualTypeOf<Promise<{ total: number } | undefined>>();
  expect(await actors.Typed('a').add(1, 'x')).toBe('1 x');
});
