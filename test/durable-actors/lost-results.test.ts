import { type Actor, decorate } from '@synod/core';
import { calm } from '@synod/core/simulation';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { filter } from 'rxjs';
import { expect, test } from 'vitest';
import { ActorCluster } from './actor-cluster.js';

const accountsOn = (node: string) => {
  class Account extends DurableActor {
    state = { total: 0 };

    async add() {
      return { node, total: ++this.state.total };
    }
  }
  return durableActors({ actors: { Account } });
};

test('a host that gets no results from the log finds its claim and its commit in its replica', async () => {
  let deafNode: string | undefined;
  const dropReplies =
    (node: string) =>
    (proposer: Actor): Actor =>
    (mailbox$, context) =>
      proposer(mailbox$.pipe(filter(({ message }) => node !== deafNode || message.kind !== 'reply')), context);
  const cluster = new ActorCluster(accountsOn, { network: calm, parts: (node) => [decorate('proposer', dropReplies(node))] });
  cluster.start('web');
  const [actors, host] = [cluster.actors('web'), cluster.follower()];
  let number = 0;
  while ((await actors.Account(`k${number}`).add()).node !== host) number++;
  await cluster.sleep(500);
  deafNode = host;
  expect(await actors.Account(`k${number}`, { deadline: 500 }).add()).toEqual({ node: host, total: 2 });
  deafNode = undefined;
  expect(await actors.Account(`k${number}`).add()).toEqual({ node: host, total: 3 });
});
