import { multiPaxos, topology } from '@synod/core';
import { calm } from '@synod/core/simulation';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, test } from 'vitest';
import type { Direction } from '../../packages/core/src/simulation/simulated-network.js';
import { ActorCluster } from './actor-cluster.js';

const MEMBERS = ['a', 'b', 'c'];
/** Five election timeouts, which is the bound for the onset of a fault. */
const ONSET_MS = 2000;
const LEASE_MS = 4000;

/** Starts three members and the client web. `account` is an actor on the follower `host`, whose methods have all run once. */
const start = async () => {
  const runs: string[] = [];
  const notes: string[] = [];
  const partOf = (node: string) => {
    class Account extends DurableActor {
      state = { total: 0 };

      add() {
        return ++this.state.total;
      }
      owner() {
        return node;
      }
      sendNote(key: string) {
        this.send(Account, key).note();
      }
      note() {
        notes.push(node);
      }
      async addSlowly(ms: number) {
        runs.push(node);
        await cluster.sleep(ms);
        return ++this.state.total;
      }
    }
    return durableActors({ actors: { Account } });
  };
  const cluster = new ActorCluster(partOf, { network: calm });
  cluster.start('web');
  const [leader, host] = [cluster.leader(), cluster.follower()];
  const others = MEMBERS.filter((node) => node !== host);
  let number = 0;
  const nextKeyOnHost = async (): Promise<string> => {
    while ((await cluster.actors('web').Account(`k${++number}`).owner()) !== host);
    return `k${number}`;
  };
  const key = await nextKeyOnHost();
  const accountOn = (caller: string, deadline = 5000) => cluster.actors(caller).Account(key, { deadline });
  await accountOn('web').add();
  const requests: { to: string; id: string; expiresAt: number; isRetry: boolean }[] = [];
  cluster.intercept = ({ to, items }) => {
    for (const item of items)
      if (item.kind === 'request') requests.push({ to, id: item.id, expiresAt: item.expiresAt, isRetry: item.incarnation === undefined });
    return true;
  };
  const cutTo = (...senders: string[]) => cluster.network.sever(senders.map((from): Direction => [from, host]));
  return { cluster, leader, host, others, runs, notes, requests, accountOn, nextKeyOnHost, cutTo };
};

test.each(['any node', 'its caller'])('a call leaves a host that keeps calling, but receives nothing from %s', async (sender) => {
  const { cluster, host, leader, others, accountOn, cutTo } = await start();
  const caller = others.find((node) => node !== leader) as string;
  cutTo(...(sender === 'any node' ? others : [caller]));
  const pendingOnHost = Array.from({ length: 10 }, (_, i) => cluster.sleep(200 * i).then(() => accountOn(host, 500).owner()));
  const [result] = await Promise.allSettled([accountOn(caller, 1000).add(), ...pendingOnHost]);
  expect(result).toEqual({ status: 'fulfilled', value: 2 });
});

test('a call that moves while its turn runs keeps its id and expiry, and commits once', async () => {
  const { cluster, host, runs, requests, accountOn, cutTo } = await start();
  const calling = accountOn('web').addSlowly(1500);
  await cluster.until(() => runs.length > 0);
  cutTo('web');
  expect(await calling).toBe(2);
  expect(await accountOn('web').add()).toBe(3);
  const [first, moved] = requests;
  expect([first?.isRetry, moved, runs]).toEqual([false, { ...first, to: expect.not.stringMatching(host), isRetry: true }, [host]]);
});

test('a call stays with a draining host that runs its turn', async () => {
  const { cluster, host, runs, requests, accountOn } = await start();
  const calling = accountOn('web').addSlowly(1500);
  await cluster.until(() => runs.length > 0);
  const [total] = await Promise.all([calling, cluster.stopGracefullyAsync(host)]);
  expect([total, runs, requests.map(({ to }) => to)]).toEqual([2, [host], [host]]);
});

test('a call that a draining host has not received moves before that host stops', async () => {
  const { cluster, host, runs, accountOn } = await start();
  const running = accountOn('web').addSlowly(2000);
  await cluster.until(() => runs.length > 0);
  const retriedOn: string[] = [];
  cluster.intercept = ({ to, items }) => {
    if (!items.some(({ kind }) => kind === 'request')) return true;
    if (to !== host) retriedOn.push(to);
    return to !== host;
  };
  const lost = accountOn('web').add();
  const stopping = cluster.stopGracefullyAsync(host);
  await cluster.sleep(1000);
  expect(retriedOn).toHaveLength(1);
  expect(await Promise.all([running, lost, stopping])).toEqual([2, 3, undefined]);
});

test('a call without effects leaves a host that has lost the log', async () => {
  const { cluster, host, others, accountOn } = await start();
  cluster.network.partition([host], others);
  expect(others).toContain(await accountOn('web', 1500).owner());
});

test('a host whose commands reach the log, but get no results, stops renewing its claim', async () => {
  const { cluster, others, accountOn, cutTo, runs, host } = await start();
  const calling = accountOn('web', ONSET_MS + LEASE_MS).addSlowly(300);
  await cluster.until(() => runs.length > 0);
  const waiting = accountOn('web', ONSET_MS + LEASE_MS).addSlowly(300);
  await cluster.sleep(50);
  cutTo(...others);
  expect((await Promise.all([calling, waiting])).sort()).toEqual([2, 3]);
  expect(runs[0]).toBe(host);
});

test('a host that is cut off from the leader leaves its actors to the others, until the link works again', async () => {
  const { cluster, leader, host, others, accountOn } = await start();
  const heal = cluster.network.partition([leader], [host]);
  for (let i = 0; i < 8; i++) await Promise.all([accountOn('web').add(), cluster.sleep(250)]);
  for (let i = 0; i < 8; i++) {
    expect(others).toContain(await accountOn('web').owner());
    await Promise.all([accountOn('web').add(), cluster.sleep(250)]);
  }
  heal();
  await cluster.sleep(1500);
  expect([await accountOn('web').owner(), await accountOn('web').add()]).toEqual([host, 18]);
});

test('a host that is cut off from the leader delivers its messages while it renews the claim of a long turn', async () => {
  const { cluster, leader, host, notes, accountOn, nextKeyOnHost } = await start();
  const recipient = await nextKeyOnHost();
  const sender = cluster.actors(leader).Account('sender');
  const running = accountOn('web', 10_000).addSlowly(6000);
  await cluster.sleep(100);
  cluster.network.partition([leader], [host]);
  await cluster.sleep(ONSET_MS);
  await sender.sendNote(recipient);
  await cluster.sleep(ONSET_MS);
  expect(notes).toEqual([host]);
  expect(await running).toBe(2);
});

class Counter extends DurableActor {
  state = { total: 0 };

  add() {
    return ++this.state.total;
  }
}

test('a host whose quorum reads succeed through a witness takes no calls while its writes cannot', async () => {
  const cluster = new ActorCluster(() => durableActors({ actors: { Counter }, protocol: multiPaxos({ reads: 'quorum' }) }), {
    network: calm,
    topology: topology({ a: ['*'], b: ['*'], c: ['acceptor'] }),
  });
  cluster.start('web');
  const addFor = async (calls: number, deadline: number): Promise<void> => {
    for (let i = 0; i < calls; i++) await Promise.all([cluster.actors('web').Counter(`k${i}`, { deadline }).add(), cluster.sleep(150)]);
  };
  await addFor(8, 5000);
  cluster.network.partition(['a'], ['b']);
  await addFor(12, 5000);
  await addFor(60, 400);
  expect(await cluster.actors('web').Counter('k3').add()).toBe(4);
});

test('a caller that has lost all hosts finds them again within two ticks', async () => {
  const cluster = new ActorCluster(() => durableActors({ actors: { Counter } }), { network: calm });
  cluster.start('web');
  await cluster.actors('web').Counter('k').add();
  for (const outageMs of [1000, 1130, 1260, 1390]) {
    const heal = cluster.isolate('web');
    const calling = cluster
      .actors('web')
      .Counter('k', { deadline: outageMs + 200 })
      .add();
    await cluster.sleep(outageMs);
    heal();
    await calling;
  }
  expect(await cluster.actors('web').Counter('k').add()).toBe(6);
});
