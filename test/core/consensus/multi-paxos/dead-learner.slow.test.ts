import { group, multiPaxos, topology } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import type { Observable } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const VOTER = ['leader', 'acceptor'];
const APART = topology({ a: VOTER, b: VOTER, c: VOTER, s1: ['learner'], s2: ['learner'], p: ['proposer'] });
/** Well below the time after which a request is retried. */
const FAST_MS = 100;

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
] as const)('with learners on their own nodes, under %s', (_, protocol) => {
  const counters = group('counters', protocol(), counter);
  const start = () => {
    const cluster = new VirtualCluster({ topology: APART, parts: [counters], network: { ...calm, delay: always(1) } }).startAll();
    const msOf = (call$: Observable<unknown>): number => {
      const before = cluster.scheduler.now();
      expect(cluster.outcome(call$)).toEqual(expect.any(Number));
      const ms = cluster.scheduler.now() - before;
      cluster.run(100);
      return ms;
    };
    return { cluster, msOf };
  };

  test.each(['s1', 's2'])('no read or write of a member or of a new client waits for the dead learner %s', (dead) => {
    const { cluster, msOf } = start();
    cluster.crash(dead).run(5000);
    const member = cluster.node('p').of(counters);
    const times = [msOf(member.query$('total', { consistency: 'sequential' }))];
    for (const client of [member, ...['x', 'y', 'z'].map((id) => cluster.start(id).of(counters))]) {
      // A new client's first call also waits until it has learned the cluster's id.
      msOf(client.query$('total'));
      for (let i = 0; i < 3; i++) times.push(msOf(client.submit$({ add: 2 })), msOf(client.query$('total')));
    }
    expect(times.filter((ms) => ms > FAST_MS)).toEqual([]);
  });

  test.each(['s1', 's2'])('at most one read waits for the learner %s, which is alive but cannot reach the client', (cut) => {
    const { cluster, msOf } = start();
    const client = cluster.start('x').of(counters);
    cluster.run(500).network.partition(['x'], [cut]);
    const times = Array.from({ length: 10 }, () => msOf(client.query$('total')));
    expect(times.slice(1).filter((ms) => ms > FAST_MS)).toEqual([]);
  });
});
