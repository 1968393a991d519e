import { group, multiPaxos } from '@synod/core';
import { LEADER, type RoleContext } from '@synod/core/multi-paxos';
import { expect, test } from 'vitest';
import { counter } from '../../../../support/counters.js';
import { constantPart } from '../../../../support/part.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

test('an injected role stops its own timer, and not a built-in one of the same name', () => {
  const fired: string[] = [];
  const role = {
    start({ effects }: RoleContext): void {
      effects.startTimer('election', 50, { kind: 'stopped' });
      effects.startTimer('other', 70, { kind: 'kept' });
      effects.stopTimer('election');
    },
    stopped: () => void fired.push('stopped'),
    kept: () => void fired.push('kept'),
  };
  const counters = group('counters', multiPaxos(), counter, constantPart(LEADER, role));
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  expect(fired).toEqual(['kept', 'kept', 'kept']);
  expect(cluster.outcome(cluster.node('a').of(counters).submit$({ add: 2 }))).toBe(2);
});
