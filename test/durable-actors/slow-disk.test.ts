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

test.each<[string, (disk: SimulatedDisk) => unknown]>([
  ['is slow', (disk) => disk.slow((latency) => ({ ...latency, sync: always(700) }))],
  ['hangs', (disk) => disk.impair(() => 'hang')],
])('a follower runs its actors at the speed of the quorum while its own disk %s', async (_, impair) => {
  const cluster = new ActorCluster(accountsOn, { network: calm, disk: HEALTHY });
  const [actors, host] = [cluster.actors(cluster.leader()), cluster.follower()];
  let number = 0;
  while ((await actors.Account(`k${number}`).add()).node !== host) number++;
  impair(cluster.disk(host));
  for (let total = 2; total < 10; total++) {
    await cluster.sleep(400);
    expect(await actors.Account(`k${number}`, { deadline: 300 }).add()).toEqual({ node: host, total });
  }
});
