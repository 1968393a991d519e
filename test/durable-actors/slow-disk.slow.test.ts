import { always, calm, type SimulatedDisk } from '@synod/core/simulation';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, test } from 'vitest';
import { ActorCluster } from './actor-cluster.js';

const HEALTHY = { read: always(0.02), write: always(0.02), sync: always(1), name: always(0.02) };

const accountsOn = (node: string) => {
  class Account extends DurableActor {
    state = { total: 0 };

    async add() {
      return { node, total: ++this.state.total };
    }
  }
  return durableActors({ actors: { Account } });
};

const syncIn = (ms: number) => (disk: SimulatedDisk) => disk.slow((latency) => ({ ...latency, sync: always(ms) }));

/** `add` calls an actor on the follower `host` from the leader, after a pause. */
const start = async () => {
  const cluster = new ActorCluster(accountsOn, { network: calm, disk: HEALTHY });
  const [leader, host] = [cluster.leader(), cluster.follower()];
  const actors = cluster.actors(leader);
  let number = 0;
  while ((await actors.Account(`k${number}`).add()).node !== host) number++;
  const add = async (deadline = 300) => {
    await cluster.sleep(400);
    return actors.Account(`k${number}`, { deadline }).add();
  };
  return { cluster, leader, host, add };
};

test('a follower runs its actors at the speed of the quorum while its own disk is slow', async () => {
  const { cluster, host, add } = await start();
  syncIn(400)(cluster.disk(host));
  for (let total = 2; total < 10; total++) expect(await add()).toEqual({ node: host, total });
});

test.each<[string, (disk: SimulatedDisk) => unknown]>([
  ['is very slow', syncIn(1500)],
  ['hangs', (disk) => disk.impair(() => 'hang')],
])('calls leave a follower whose disk %s, before a lost proposal stops its replica', async (_, impair) => {
  const { cluster, leader, host, add } = await start();
  impair(cluster.disk(host));
  let total = 1;
  while (total < 6) expect((await add()).total).toBe(++total);
  const heal = cluster.network.sever([[leader, host]]);
  await cluster.actors(leader).Account('other').add();
  heal();
  while (total < 12) expect(await add()).toEqual({ node: expect.not.stringMatching(host), total: ++total });
});

test('calls return to a host whose disk has recovered', async () => {
  const { cluster, host, add } = await start();
  const restore = syncIn(700)(cluster.disk(host));
  for (let i = 0; i < 4; i++) await add();
  expect((await add()).node).not.toBe(host);
  restore();
  await cluster.sleep(4000);
  expect(await add()).toEqual({ node: host, total: 7 });
});

test('calls stay with their host while all disks are slow', async () => {
  const { cluster, host, add } = await start();
  for (const node of ['a', 'b', 'c']) syncIn(550)(cluster.disk(node));
  await add(5000);
  for (let total = 3; total < 7; total++) expect(await add(5000)).toEqual({ node: host, total });
});
