import { coordination } from '@synod/coordination';
import { multiPaxos, type Part, replicated } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { DistantCluster } from '../support/distant-cluster.js';

class Counter extends DurableActor {
  state = { count: 0 };
  add() {
    return ++this.state.count;
  }
}

const start = async (part: Part) => {
  const cluster = new DistantCluster({ parts: [part] });
  await cluster.settle(Promise.all(['a', 'b', 'c', 'client'].map((id) => cluster.startAsync(id))));
  return cluster.run(5000);
};

// Each pair is [busy, idle]. A client has no replica, so it reopens its session. In Fast Paxos, a resumed session starts at the leader.
// A lock's deadline of 1 s is less than the possible clock drift of the idle period, so a follower first needs the leader's clock.
describe.each([
  {
    name: 'Multi-Paxos',
    protocol: multiPaxos,
    value: { leader: [2, 2], follower: [2, 2], client: [4, 8] },
    confirmedValue: { leader: [2, 2], follower: [3, 3], client: [4, 8] },
    lock: { leader: [4, 4], follower: [4, 6], client: [8, 12] },
    actor: { leader: [2, 2], follower: [4, 4], client: [4, 4] },
  },
  {
    name: 'Fast Paxos',
    protocol: fastPaxos,
    // A client cannot draft its command, so it sends it to the leader.
    value: { leader: [2, 2], follower: [2, 4], client: [4, 8] },
    confirmedValue: { leader: [3, 3], follower: [3, 5], client: [4, 8] },
    lock: { leader: [4, 4], follower: [4, 8], client: [6, 10] },
    actor: { leader: [2, 2], follower: [3, 3], client: [4, 4] },
  },
])('message delays in $name', ({ protocol, value, confirmedValue, lock, actor }) => {
  test.each([11, 12])('of a write to a replicated value, in log format %i', async (format) => {
    const part = replicated({ protocol: protocol({ format }), initial: { total: 0 }, commands: { add: (state) => ++state.total } });
    const cluster = await start(part);
    const delays = await cluster.busyAndIdleDelaysOf((id) => cluster.node(id).of(part).add(), 'client');
    expect(delays).toEqual(format === 11 ? confirmedValue : value);
  });

  test('of acquiring and releasing a lock', async () => {
    const part = coordination({ protocol: protocol() });
    const cluster = await start(part);
    const locksAt = (id: string) => cluster.node(id).of(part);
    expect(await cluster.busyAndIdleDelaysOf((id) => locksAt(id).lock('report', async () => {}), 'client')).toEqual(lock);
  });

  test('of a write to an actor that the leader hosts', async () => {
    const part = durableActors({ actors: { Counter }, protocol: protocol() });
    const cluster = await start(part);
    const add = (id: string, key: number) => cluster.node(id).of(part).Counter(`k${key}`).add();
    // Only a call to a local actor takes a single round trip.
    let key = 0;
    while (key < 20 && (await cluster.run(200).delaysOf(() => add(cluster.leader(), key))) > 2) key++;
    expect(await cluster.busyAndIdleDelaysOf((id) => add(id, key), 'client')).toEqual(actor);
  });

  test('of a write to an actor that a follower hosts, from that follower', async () => {
    const part = durableActors({ actors: { Counter }, protocol: protocol() });
    const cluster = await start(part);
    const follower = ['a', 'b', 'c'].find((id) => id !== cluster.leader()) as string;
    const delays: number[] = [];
    for (let key = 0; key < 20; key++) {
      const add = () => cluster.node(follower).of(part).Counter(`k${key}`).add();
      await cluster.run(200).delaysOf(add);
      delays.push(await cluster.run(200).delaysOf(add));
    }
    expect(Math.min(...delays)).toBe(2);
  });
});
