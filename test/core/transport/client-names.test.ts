import { coordination } from '@synod/coordination';
import { actor, group, multiPaxos, type Part, register } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { calm } from '@synod/core/simulation';
import { TRANSPORT } from '@synod/core/transport';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { epaxos } from '@synod/epaxos';
import { map } from 'rxjs';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../support/counters.js';
import { part } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

class Tally extends DurableActor {
  state = { total: 40 };

  add(by: number) {
    return (this.state.total += by);
  }
}

/** Starts the client `web`, whose transport gives it the name `self`. */
const startClient = (cluster: VirtualCluster, self: string, parts: readonly Part[]) => {
  const transport = Object.assign(cluster.network.transport(self, cluster.scheduler.child()), { self });
  return cluster.start('web', { parts: [...parts, part(({ bind }) => void bind(TRANSPORT).toConstantValue(transport))] });
};

test.each(['web.4711', 'web:4711', '@web/pod 7', `wéb.${'x'.repeat(200)}`])(
  'a client that its transport names %s is served',
  async (self) => {
    const logs = [multiPaxos(), fastPaxos(), epaxos(undefined, { confirm: false })].map((protocol, i) =>
      group(`log-${i}`, protocol, counter),
    );
    const settings = group('settings', register({ membersOf: 'log-0' }));
    const locks = coordination();
    const actors = durableActors({ actors: { Tally } });
    const echo = actor<Message, Message>({
      name: 'echo',
      behavior: (mailbox$) => mailbox$.pipe(map(({ from }) => ({ effect: 'send', to: from, message: { kind: from.node } }))),
    });
    const parts = [...logs, settings, locks, actors, echo];
    const cluster = new VirtualCluster({ parts, network: calm }).startAll();
    const web = startClient(cluster, self, parts);
    await cluster.settle(cluster.sleep(500));
    for (const log of logs) expect(await cluster.settle(web.of(log).submit({ add: 3 }))).toBe(3);
    expect(await cluster.settle(web.of(settings).setOnce('colour', 'red'))).toMatchObject({ value: 'red' });
    expect(await cluster.settle(web.of(actors).Tally('k').add(2))).toBe(42);
    expect(await cluster.settle(web.of(locks).lock('l', () => 'done'))).toBe('done');
    expect(await cluster.settle(web.of(echo).ask({ kind: 'ping' }, { node: 'b' }))).toEqual({ kind: self });
    expect(await cluster.settle(cluster.node('b').of(echo).ask({ kind: 'ping' }, { node: self }))).toEqual({ kind: 'b' });
    expect(cluster.log.filter((line) => line.includes('refused'))).toEqual([]);
  },
);

test.each(['', '*r', 'web\n7', 'web→7', 'w'.repeat(256)])('a client that its transport names %j does not start', (self) => {
  const start = () => startClient(new VirtualCluster({ network: calm }), self, [group('log', multiPaxos(), counter)]);
  expect(start).toThrow(expect.objectContaining({ code: 'BAD_NODE_ID', message: expect.stringContaining('transport') }));
});
