import { between } from '@synod/core/internal/simulation';
import { calm } from '@synod/core/simulation';
import { actorContext, DurableActor, durableActors } from '@synod/durable-actors';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { EPOCH_MS } from '../support/virtual-cluster.js';
import { ActorCluster } from './actor-cluster.js';

const LONG = { deadline: 60_000 };
const HOUR_MS = 3_600_000;
const KEYS = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6'];

class Room extends DurableActor {
  state = { times: [] as number[] };
  readonly ctx = actorContext(this);

  post() {
    this.state.times.push(this.ctx.now);
  }
  async postAsync() {
    this.post();
  }
  postPromise() {
    return Promise.resolve(this.post());
  }
  async readAsync() {
    return this.ctx.now;
  }
  read() {
    return this.ctx.now;
  }
}

const start = async (network = calm) => {
  const cluster = new ActorCluster(() => durableActors({ actors: { Room } }), { network });
  await cluster.actors('a').stats(LONG);
  const { Room: rooms } = cluster.actors(cluster.leader());
  const callAll = (method: 'post' | 'postAsync' | 'postPromise' | 'read' | 'readAsync') =>
    Promise.all(KEYS.map((key) => rooms(key, LONG)[method]()));
  const expectOrdered = async (): Promise<void> => {
    for (const key of KEYS) {
      const { times = [] } = (await rooms.state(key, LONG)) ?? {};
      expect(times).toEqual(times.toSorted((a, b) => a - b));
      expect(times.at(-1)).toBeLessThan(EPOCH_MS + cluster.scheduler.now() + 1000);
    }
  };
  await callAll('post');
  return { cluster, callAll, expectOrdered };
};

test('ctx.now does not go backwards while the delay of the network varies', async () => {
  const { cluster, callAll, expectOrdered } = await start({ ...calm, delay: between(1, 80) });
  const calls: Promise<unknown>[] = [];
  for (let i = 0; i < 30; i++, await cluster.sleep(15)) calls.push(callAll(i % 11 === 10 ? 'postAsync' : 'post'));
  await Promise.all(calls);
  await expectOrdered();
});

test.each(['post', 'postAsync'] as const)('%s neither commits nor keeps the time of a host whose clock jumps ahead', async (method) => {
  const { cluster, callAll, expectOrdered } = await start();
  await cluster.sleep(3000);
  cluster.clockOffsetsMs.set(cluster.follower(), HOUR_MS);
  await callAll(method);
  await callAll('post');
  await expectOrdered();
});

test('a turn that only reads ctx.now writes nothing', async () => {
  const { cluster, callAll } = await start();
  const chosen = () => cluster.node(cluster.leader()).status().groups.actors?.chosen;
  await callAll('read');
  await cluster.sleep(3000);
  const before = chosen();
  await callAll('read');
  expect(chosen()).toBe(before);
});

test('ctx.now advances between async turns under one claim', async () => {
  const { cluster, callAll } = await start();
  await cluster.sleep(3000);
  const times = new Set<unknown>();
  for (let i = 0; i < 30; i++, await cluster.sleep(20)) times.add((await callAll('readAsync'))[0]);
  expect(times.size).toBe(30);
});

test('a turn that is claimed only after its start does not pass a wrong clock on to later turns', async () => {
  const { cluster, callAll } = await start();
  await cluster.sleep(3000);
  cluster.clockOffsetsMs.set(cluster.follower(), HOUR_MS);
  await callAll('postPromise');
  for (const time of await callAll('readAsync')) expect(time).toBeLessThan(EPOCH_MS + cluster.scheduler.now() + 1000);
});

describe('a timer sees at least the ctx.now of its turn plus its delay', () => {
  const HOLD_MS = 2000;

  class Seat extends DurableActor {
    state = { lateByMs: [] as number[] };
    readonly ctx = actorContext(this);

    async hold() {
      this.after(HOLD_MS).release(this.ctx.now + HOLD_MS);
    }
    release(deadline: number) {
      this.state.lateByMs.push(this.ctx.now - deadline);
    }
  }

  /** Calls each seat repeatedly, so that its host keeps the claim. */
  const expectNoEarlyTimer = async (
    cluster: ActorCluster<{ Seat: typeof Seat }>,
    calls: number,
    pause: (call: number) => Promise<unknown>,
  ) => {
    const { Seat: seats } = cluster.actors('a');
    for (const key of KEYS) for (let call = 0; call < calls; await pause(call++)) await seats(key, LONG).hold();
    await cluster.sleep(2 * HOLD_MS);
    for (const key of KEYS) {
      const { lateByMs = [] } = (await seats.state(key, LONG)) ?? {};
      expect([lateByMs.length, lateByMs.filter((ms) => ms < 0)]).toEqual([calls, []]);
    }
  };

  test('while log time runs slowly', async () => {
    const cluster = new ActorCluster(() => durableActors({ actors: { Seat } }));
    await cluster.actors('a').stats(LONG);
    for (const id of cluster.running) cluster.clockOffsetsMs.set(id, -20_000);
    await cluster.sleep(15_000);
    await expectNoEarlyTimer(cluster, 6, (call) => cluster.sleep(call % 3 === 1 ? 80 : 0));
  });

  test('on the fast path, whose timestamps follow announcements that are sometimes delayed', async () => {
    let delayMs = 0.2;
    const network = { ...calm, delay: () => delayMs };
    const cluster = new ActorCluster(() => durableActors({ actors: { Seat }, protocol: fastPaxos() }), { network });
    await cluster.actors('a').stats(LONG);
    await cluster.sleep(3000);
    await expectNoEarlyTimer(cluster, 12, async (call) => {
      if (call % 3 !== 2) return;
      for (delayMs of [40, 0.2]) await cluster.sleep(36);
    });
  });
});

describe('the timers of overlapping commits under a kept claim', () => {
  const DELAY_MS = 500;

  class Reminders extends DurableActor {
    state = { fired: [] as number[], setAt: 0, visits: 0 };
    readonly ctx = actorContext(this);

    async visit() {
      this.state.visits++;
    }
    add(id: number, readsNow: boolean) {
      if (readsNow) this.state.setAt = this.ctx.now;
      this.after(DELAY_MS).fire(id);
    }
    fire(id: number) {
      this.state.fired.push(id);
    }
  }

  test.each<[string, (id: number) => boolean, number?]>([
    ['every turn', () => true],
    ['some turns, but not the first', (id: number) => id % 3 !== 0],
    ['some turns, after a pause', (id: number) => id % 3 === 0, 40],
  ])('fire in the order in which they were set, if ctx.now is read by %s', async (_, readsNow, pauseMs = 0) => {
    const cluster = new ActorCluster(() => durableActors({ actors: { Reminders } }), { network: { ...calm, delay: () => 5 } });
    const { Reminders: reminders } = cluster.actors('a');
    const ids = [0, 1, 2, 3, 4, 5, 6, 7];
    for (const key of KEYS) {
      const actor = reminders(key, LONG);
      for (let i = 0; i < 3; i++) await actor.visit();
      await cluster.sleep(pauseMs);
      const calls: Promise<unknown>[] = [];
      for (const id of ids) {
        calls.push(actor.add(id, readsNow(id)));
        await cluster.sleep(3);
      }
      await Promise.all(calls);
    }
    await cluster.sleep(2 * DELAY_MS);
    for (const key of KEYS) expect((await reminders.state(key, LONG))?.fired).toEqual(ids);
  });
});

describe('timers whose commits take longer than their delays', () => {
  const OUTAGE_MS = 1200;
  /** The label of a timer, its delay, and its name. A label that starts with `at` stands for a timer with a date. */
  type Timer = readonly [label: string, delayMs: number, name?: string];

  /** Runs one turn for each list of timers under a kept claim, while the network is down. Returns the order in which they fire. */
  const firingOrder = async ([first = [], ...later]: Timer[][], method: 'fire' | 'fireAsync'): Promise<string[][]> => {
    let onOpen: (() => void) | undefined;
    class Auction extends DurableActor {
      state = { openedAt: 0, fired: [] as string[] };
      readonly ctx = actorContext(this);

      async check() {
        await cluster.sleep(3);
      }
      async open(timers: readonly Timer[]) {
        await cluster.sleep(2);
        onOpen?.();
        this.set(timers);
      }
      set(timers: readonly Timer[]) {
        this.state.openedAt = this.ctx.now;
        for (const [label, delayMs, name] of timers)
          this.after(label.startsWith('at') ? new Date(this.ctx.now + delayMs) : delayMs, name)[method](label);
      }
      async fireAsync(label: string) {
        this.fire(label);
      }
      fire(label: string) {
        this.state.fired.push(label);
      }
    }
    const cluster: ActorCluster<{ Auction: typeof Auction }> = new ActorCluster(() => durableActors({ actors: { Auction } }), {
      network: { ...calm, delay: () => 0.2 },
    });
    const { Auction: auctions } = cluster.actors('a');
    const orders: string[][] = [];
    for (const key of KEYS.slice(0, 2)) {
      const auction = auctions(key, LONG);
      // A method overlaps earlier commits only once it is known to be synchronous.
      await auction.set([]);
      await auction.check();
      await auction.check();
      await cluster.sleep(14);
      onOpen = () => {
        onOpen = undefined;
        void cluster.sleep(OUTAGE_MS).then(cluster.network.partition(['a'], ['b'], ['c']));
      };
      await Promise.all([auction.open(first), ...later.map((timers) => auction.set(timers))]);
      await cluster.sleep(3000);
      orders.push((await auctions.state(key, LONG))?.fired ?? []);
    }
    return orders;
  };

  // biome-ignore format: a table
  test.each<[string, Timer[][], string[], 'fireAsync'?]>([
    ['fire by their delays', [[['long', 1000], ['short', 500], ['short too', 500]]], ['short', 'short too', 'long']],
    ['fire by their due times beside timers with dates', [[['long', 900], ['at 700', 700], ['at 300', 300]]], ['at 300', 'at 700', 'long']],
    ['fire in the order set if their dates had passed', [[['at -10', -10], ['at -20', -20]]], ['at -10', 'at -20']],
    ['still replace each other by name', [[['replaced', 1000, 'x'], ['other', 700], ['kept', 500, 'x']]], ['kept', 'other']],
    ['fire by their delays across turns', [[['long', 1000]], [['middle', 700]], [['short', 500]]], ['short', 'middle', 'long']],
    ['start async methods by their delays across turns', [[['long', 1000]], [['short', 500]]], ['short', 'long'], 'fireAsync'],
    ['fire in the order set across turns if their delays are equal', [[['1', 500]], [['2', 500]], [['3', 500]]], ['1', '2', '3']],
  ])('%s', async (_, turns, expected, method) => {
    expect(await firingOrder(turns, method ?? 'fire')).toEqual([expected, expected]);
  });
});
