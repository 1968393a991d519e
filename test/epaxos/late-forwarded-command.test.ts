import { group, RefusedError, state, UnknownOutcomeError } from '@synod/core';
import { calm, quickDisk } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { expect, test } from 'vitest';
import { follow } from '../support/follow.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

test('a command that reaches its host after its deadline never takes effect, and a retry reports that', () => {
  const values = state({ initial: { value: '' }, apply: (all, value: string) => (all.value = value), query: ({ value }) => value });
  const served = group('values', epaxos(values));
  // x is a client of the cluster: members lead its commands.
  const cluster = new VirtualCluster({ parts: [served], network: calm, disk: quickDisk }).startAll(['a', 'b', 'c', 'x']);
  const at = (node: string) => cluster.node(node).of(served);
  const outcomeOf = (call: ReturnType<typeof follow>): unknown => {
    cluster.run(500);
    return call.value ?? call.error;
  };
  expect(outcomeOf(follow(at('x').submit$('first')))).toBe('first');

  // Hold the messages of x until after their deadline.
  for (const node of cluster.topology.nodes) cluster.network.limitFrames(['x', node], 0, 'held');
  const late = follow(at('x').submit$('late', { deadline: 1000 }));
  cluster.run(1500);
  expect(late.error).toBeInstanceOf(UnknownOutcomeError);
  expect(outcomeOf(follow(at('a').submit$('newer')))).toBe('newer');

  cluster.network.heal();
  cluster.run(2000);
  expect(outcomeOf(follow(at('a').query$(undefined)))).toBe('newer');
  expect(outcomeOf(follow((late.error as UnknownOutcomeError).retry$()))).toBeInstanceOf(RefusedError);
});
