import { actor, group, OverloadedError, type ProtocolPart, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { ignoreElements } from 'rxjs';
import { expect, test } from 'vitest';
import { follow } from '../../../support/follow.js';
import { type Add, totals } from '../../../support/totals.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** The capacity of a node's message queue. */
const MAX_QUEUED_MESSAGES = 262_144;

/** Discards its messages, which are the cheapest way to fill the queue. */
const sink = actor<{ kind: 'filler' }, never>({ name: 'sink', behavior: (mailbox$) => mailbox$.pipe(ignoreElements()) });

test.each<[string, () => ProtocolPart<ReplicatedClient<Add, number, string, number>>]>([
  ['epaxos', () => epaxos(totals, undefined, { confirm: false })],
  ['speculativePaxos', () => speculativePaxos(totals, { confirm: false })],
])('%s: a retry at an overloaded node reports an unknown outcome again, and a later retry returns the result', (_, protocol) => {
  const handle = group('totals', protocol());
  const cluster = new VirtualCluster({ parts: [handle, sink], network: { ...calm, delay: always(5) } }).startAll();
  const client = cluster.node('c').of(handle);
  const earlier = follow(client.submit$({ to: 'x', add: 1 }, { deadline: 1000 }));
  cluster.run(500);
  expect(earlier.value).toBe(1);
  const { network } = cluster;
  // The other nodes receive the command, but c receives no reply.
  for (const node of ['a', 'b']) network.limitFrames([node, 'c'], 0, 'lost');
  const late = follow(client.submit$({ to: 'x', add: 10 }, { deadline: 1000 }));
  cluster.run(1500);
  expect(late.error).toBeInstanceOf(UnknownOutcomeError);
  network.heal();
  cluster.run(5000);

  const filler = cluster.node('c').of(sink);
  for (let i = 0; i < MAX_QUEUED_MESSAGES; i++) filler.send({ kind: 'filler' });
  expect(follow(client.query$('x')).error).toBeInstanceOf(OverloadedError);
  const again = follow((late.error as UnknownOutcomeError<number>).retry$());
  cluster.run(1000);
  expect(again.error).toBeInstanceOf(UnknownOutcomeError);
  const last = follow((again.error as UnknownOutcomeError<number>).retry$());
  cluster.run(1000);
  expect(last.value).toBe(11);
});
