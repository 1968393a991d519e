import { RefusedError } from '@synod/core';
import { actorContext, DurableActor, type DurableActorsOptions, durableActors, MethodError, remoteActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { firstValueFrom } from 'rxjs';
import { beforeEach, describe, expect, test } from 'vitest';
import { ActorCluster, type Intercepted } from './actor-cluster.js';

const HOUR_MS = 3_600_000;
const KEYED = { idempotencyKey: 'request-17' };

/** The `turnId` of each run of a called method, and of each message, timer and task. */
let runs: string[];
let followers: string[];
let charge: () => unknown;
beforeEach(() => {
  [runs, followers, charge] = [[], [], () => {}];
});

class Account extends DurableActor {
  state = { balance: 0 };
  readonly ctx = actorContext(this);

  add(amount: number) {
    runs.push(this.turnId);
    return (this.state.balance += amount);
  }
  async topUp(amount: number) {
    const balance = this.add(amount);
    await charge();
    return balance;
  }
  statement(length: number) {
    return String(this.add(0)).repeat(length);
  }
  order(messages: number) {
    for (let i = 0; i < messages; i++) this.send(Account, 'shop').follow();
    this.after(2 * HOUR_MS).follow();
    this.ctx.startTask('ship').follow();
    return this.add(1);
  }
  follow() {
    followers.push(this.turnId);
  }
  sendKeyed() {
    this.send(Account, 'shop', KEYED as never).follow();
  }
}

const partOf = (options?: Omit<DurableActorsOptions, 'actors'>) => durableActors({ actors: { Account }, ...options });
const outcomeOf = (calling: Promise<unknown>) => calling.catch(({ code }) => code);

test.each(['add', 'topUp'] as const)('concurrent and later duplicates of %s run once, even after a deletion', async (method) => {
  const { actors } = await testActors(partOf());
  const call = (idempotencyKey: string | undefined, amount = 10) => outcomeOf(actors.Account('ada', { idempotencyKey })[method](amount));
  expect([await call(undefined), await call(undefined)]).toEqual([10, 20]);
  expect(await Promise.all([call('a'), call('a'), call('a', 7), call('b'), call('a')])).toEqual([30, 30, 'IDEMPOTENCY_KEY_REUSED', 40, 30]);
  await actors.Account.delete('ada');
  expect([await call('a'), await call('b', 7), runs.length]).toEqual([30, 'IDEMPOTENCY_KEY_REUSED', 4]);
  expect(await actors.Account.state('ada')).toBeUndefined();
});

test('a key belongs to one actor and method, and also covers reads and deletions', async () => {
  const { actors } = await testActors(partOf());
  const ada = actors.Account('ada', KEYED);
  await actors.Account.delete('ada', KEYED);
  expect([await ada.add(3), await ada.statement(2), await ada.topUp(4), await actors.Account('ben', KEYED).add(5)]).toEqual([
    3,
    '33',
    7,
    5,
  ]);
  await actors.Account.delete('ada', KEYED);
  expect([await ada.statement(2), await actors.Account.state('ada')]).toEqual(['33', { balance: 7 }]);
});

test('a duplicate gets the thrown error, even if its code is also one of Synod', async () => {
  const { actors } = await testActors(partOf());
  charge = () => Promise.reject(Object.assign(new Error('declined'), { code: 'UNAVAILABLE', status: 402 }));
  for (const _ of [1, 2]) {
    const calling = actors.Account('ada', KEYED).topUp(10);
    await expect(calling).rejects.toBeInstanceOf(MethodError);
    await expect(calling).rejects.toMatchObject({ code: 'UNAVAILABLE', status: 402 });
  }
  expect(runs).toHaveLength(1);
});

test('invalid keys and unknown options are refused', async () => {
  const { actors } = await testActors(partOf());
  const call = (options: object) => outcomeOf(actors.Account('ada', options).add(1));
  for (const idempotencyKey of ['', 'k'.repeat(257), null, 17, ['k']]) expect(await call({ idempotencyKey })).toBe('BAD_IDEMPOTENCY_KEY');
  expect(await call({ idempotencyKey: 'k'.repeat(256), consistency: 'local' })).toBe(1);
  expect(await call({ idempotenceKey: 'k' })).toBe('BAD_OPTION');
  expect(await outcomeOf(actors.Account('ada').sendKeyed())).toBe('BAD_OPTION');
});

describe('a refusal does not use up the key', () => {
  test.each([
    ['INBOX_FULL', { maxInboxMessages: 1 }],
    ['STORE_FULL', { maxStoredBytes: 100 }],
  ])('%s, and the turnId changes only with the arguments', async (code, options) => {
    const bed = await testActors(partOf(options));
    for (const messages of [3, 2]) expect(await outcomeOf(bed.actors.Account('ada', KEYED).order(messages))).toBe(code);
    const { actors } = await bed.deploy(partOf());
    expect(await actors.Account('ada', KEYED).order(2)).toBe(1);
    expect(runs.map((id) => runs.indexOf(id))).toEqual([0, 1, 1]);
  });

  test.each([
    ['TURN_TIMEOUT', () => new Promise(() => {})],
    ['UNAVAILABLE', () => Promise.reject(new RefusedError('UNAVAILABLE', 'stateOf found no leader'))],
  ])('%s in the method', async (code, failing) => {
    const { actors, advance } = await testActors(partOf({ turnTimeout: 20 }));
    charge = failing;
    const first = outcomeOf(actors.Account('ada', KEYED).topUp(10));
    await advance(30, { waitForTurns: false });
    charge = () => {};
    expect([await first, await actors.Account('ada', KEYED).topUp(10), runs[1]]).toEqual([code, 10, runs[0]]);
  });
});

test('a refused turn that has no claim also leaves its turnId to the next call', async () => {
  const bed = await testActors(partOf({ maxInboxMessages: 1 }));
  await bed.actors.Account('ben').order(0);
  expect(await outcomeOf(bed.actors.Account('ada', KEYED).order(2))).toBe('INBOX_FULL');
  const { actors } = await bed.deploy(partOf());
  expect([await actors.Account('ada', KEYED).order(2), runs.slice(1)]).toEqual([1, [runs[1], runs[1]]]);
});

test('after an hour, a key starts a new turn, whose messages, timers and tasks have new ids', async () => {
  const { actors, advance } = await testActors(partOf());
  const results = [];
  for (const waitMs of [HOUR_MS - 1, 1, 2 * HOUR_MS]) {
    results.push(await actors.Account('ada', KEYED).order(1));
    await advance(waitMs);
  }
  expect([results, new Set(runs).size, new Set(followers).size]).toEqual([[1, 1, 2], 2, 6]);
});

test('a key can be kept for 30 days', async () => {
  const { actors, advance } = await testActors(partOf({ idempotencyRetention: 720 * HOUR_MS }));
  const results = [];
  for (const waitMs of [720 * HOUR_MS - 1, 1, 0]) {
    results.push(await actors.Account('ada', KEYED).add(3));
    await advance(waitMs);
  }
  expect(results).toEqual([3, 3, 6]);
});

test('a full budget refuses only new keys, before their methods run, until keys expire', async () => {
  const { actors, advance } = await testActors(partOf({ maxIdempotencyBytes: 700, idempotencyRetention: 60_000 }));
  const call = (idempotencyKey?: string) => outcomeOf(actors.Account('ada', { idempotencyKey }).add(1));
  expect(await Promise.all([undefined, 'a', 'b', 'c'].map(call))).toEqual([1, 2, 3, 'IDEMPOTENCY_KEYS_FULL']);
  expect([await call('a'), await call(), runs.length]).toEqual([2, 4, 4]);
  await advance(60_000);
  expect(await call('c')).toBe(5);

  for (const _ of [1, 2]) expect(await actors.Account('ada', KEYED).statement(5000)).toHaveLength(5000);
  expect([await call('c'), await call('d'), runs.length]).toEqual([5, 'IDEMPOTENCY_KEYS_FULL', 6]);
});

describe('in a cluster', () => {
  test.each([
    ['add', 12, 1],
    ['add', 11, 2],
    ['topUp', 12, 2],
  ] as const)('a new key of %s in log format %i costs %i writes', async (method, format, writes) => {
    const cluster = new ActorCluster(() => partOf({ log: { format } }));
    const call = (idempotencyKey: string) => cluster.actors('a').Account('ada', { idempotencyKey })[method](10);
    const countWrites = async (): Promise<number> => {
      await cluster.sleep(500);
      return cluster.node(cluster.leader()).status().groups.actors?.applied ?? 0;
    };
    await call('first');
    const before = await countWrites();
    expect([await call('second'), await call('second'), runs.length]).toEqual([20, 20, 2]);
    expect((await countWrites()) - before).toBe(writes);
  });

  test('two hosts that run one new key at the same time commit one turn', async () => {
    const cluster = new ActorCluster(() => partOf());
    const add = (id: string, options?: typeof KEYED) => cluster.actors(id).Account('ada', options).add(10);
    await cluster.whileAlone('a', () =>
      cluster.whileAlone('b', async () => {
        for (const id of ['a', 'b']) await add(id);
        await cluster.sleep(500);
        expect([await Promise.all([add('a', KEYED), add('b', KEYED)]), runs.length]).toEqual([
          [30, 30],
          expect.toSatisfy((count) => count >= 4),
        ]);
      }),
    );
    expect(await cluster.actors('c').Account.state('ada')).toEqual({ balance: 30 });
  });

  test('a turn keeps its id through the crash of its caller and all members, whose options differ', async () => {
    const cluster = new ActorCluster((id) => partOf({ idempotencyRetention: 1000 * id.charCodeAt(0), maxIdempotencyBytes: 5000 }));
    const topUp = (id: string) =>
      cluster
        .actors(id)
        .Account('ada', { ...KEYED, deadline: 20_000 })
        .topUp(10);
    charge = () => runs.length === 1 && new Promise(() => {});
    void outcomeOf(topUp('a'));
    await cluster.until(() => runs.length === 1);
    cluster.crash('a', 'b', 'c').startAll();
    cluster.start('web', { isClient: true });
    expect([await Promise.all(['web', 'b', 'c'].map(topUp)), runs]).toEqual([
      [10, 10, 10],
      [runs[0], runs[0]],
    ]);
    await cluster.sleep(1000);
    for (const id of ['a', 'b', 'c'])
      expect(cluster.node(id).status().groups.actors?.durableActors).toMatchObject({
        idempotencyKeys: 1,
        idempotencyBytes: 303,
        maxIdempotencyBytes: 5000,
      });
  });

  test('a client with remoteActors shares keys with the members, and an idle cluster frees their memory', async () => {
    const cluster = new ActorCluster((id) => (id === 'web' ? (remoteActors() as never) : partOf({ idempotencyRetention: 20_000 })));
    cluster.start('web', { isClient: true });
    const [web, member] = [cluster.actors('web').Account, cluster.actors('a').Account];
    expect(await Promise.all([web('ada', KEYED).add(10), member('ada', KEYED).add(10)])).toEqual([10, 10]);
    expect(await firstValueFrom(web.call$('ada', 'add', [10], KEYED))).toBe(10);
    expect([await outcomeOf(web('ada', KEYED).add(7)), runs.length]).toEqual(['IDEMPOTENCY_KEY_REUSED', 1]);
    await cluster.sleep(245_000);
    for (const id of ['a', 'b', 'c'])
      expect(cluster.node(id).status().groups.actors?.durableActors).toMatchObject({ idempotencyKeys: 0, idempotencyBytes: 0 });
  });

  test('a delayed attempt of an answered duplicate does not run after the key has expired', async () => {
    const cluster = new ActorCluster(() => partOf({ idempotencyRetention: 2000 }));
    cluster.start('web', { isClient: true });
    const add = () => cluster.actors('web').Account('ada', KEYED).add(10);
    await add();
    const requests: Intercepted[] = [];
    let lostReplies = 0;
    cluster.intercept = (packet) => {
      if (packet.items.some(({ kind }) => kind === 'request')) requests.push(packet);
      return !packet.items.some(({ kind }) => kind === 'reply') || lostReplies++ > 0;
    };
    expect(await add()).toBe(10);
    await cluster.sleep(2000);
    await cluster.actors('a').Account('ada').add(1);
    for (const { deliver } of requests) deliver();
    await cluster.sleep(500);
    expect(await cluster.actors('a').Account.state('ada')).toEqual({ balance: 11 });
  });

  test('during a deploy, a keyed call goes to the node that has its method', async () => {
    class OldAccount extends DurableActor {
      follow() {}
    }
    const cluster = new ActorCluster((id) => (id === 'a' ? partOf() : (durableActors({ actors: { Account: OldAccount } }) as never)));
    const keys = [...'pqrstu'];
    expect(await Promise.all(keys.map((key) => cluster.actors('a').Account(key, KEYED).add(3)))).toEqual(keys.map(() => 3));
  });
});

test('the refusal of a call with a key says that an earlier attempt may have run', async () => {
  class Till extends DurableActor {
    state = { total: 0 };
    add() {
      return ++this.state.total;
    }
  }
  const { actors } = await testActors(durableActors({ actors: { Till } }));
  await actors.Till('a', { idempotencyKey: 'k' }).add();
  const retry = actors.Till('a', { idempotencyKey: 'k', signal: AbortSignal.abort() }).add();
  await expect(retry).rejects.toThrow('nothing happened in this attempt. An earlier call with the same idempotencyKey may have run');
});
