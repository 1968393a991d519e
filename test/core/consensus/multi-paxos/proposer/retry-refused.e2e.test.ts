import { colocated, type ProtocolPart, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { type Add, TotalsCluster, totals } from '../../../../support/totals-cluster.js';
import { follow } from '../../../node/cluster.js';

/** Messages that wait on a node, at most. */
const MOST = 262_144;

test.each<[string, () => ProtocolPart<ReplicatedClient<Add, number, string, number>>]>([
  ['epaxos', () => epaxos(totals)],
  ['speculativePaxos', () => speculativePaxos(totals)],
])(
  '%s: who asks again for a command while the node takes no more is told that it is still unknown, and its result later',
  (_, protocol) => {
    const cluster = new TotalsCluster(protocol(), colocated(['a', 'b', 'c'])).begun();
    const earlier = cluster.add('c', 'x', 1, 1000);
    cluster.run(500);
    expect(earlier.value).toBe(1);
    const { network } = cluster.world;
    // The others hear of the command, but c hears nothing.
    for (const node of ['a', 'b']) network.narrow([node, 'c'], 0, 'lost');
    const late = cluster.add('c', 'x', 10, 1000);
    cluster.run(1500);
    expect(late.error).toBeInstanceOf(UnknownOutcomeError);
    network.heal();
    cluster.run(5000);

    const ignored = { error: () => {} };
    for (let i = 0; i < MOST; i++) cluster.at('c').query$('x').subscribe(ignored);
    const again = follow((late.error as UnknownOutcomeError<number>).retry$());
    cluster.run(1000);
    expect(again.error).toBeInstanceOf(UnknownOutcomeError);
    const last = follow((again.error as UnknownOutcomeError<number>).retry$());
    cluster.run(1000);
    expect(last.value).toBe(11);
  },
);
