import { colocated, group, RefusedError, state, UnknownOutcomeError } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { expect, test } from 'vitest';
import { follow } from '../core/node/cluster.js';
import { calmWorld } from '../support/calm-world.js';

test('a command that reaches its host after its caller has given up does not happen any more, and the caller can be told so', () => {
  const cluster = colocated(['a', 'b', 'c']);
  const values = state({ initial: { value: '' }, apply: (all, value: string) => (all.value = value), query: ({ value }) => value });
  const served = group('values', epaxos(values));
  const world = calmWorld(cluster, served, {
    // x is a client of the cluster: members lead its commands.
    nodes: [...cluster.nodes, 'x'],
  });
  const at = (node: string) => world.host(node).node!.of(served);
  const told = (call: ReturnType<typeof follow>): unknown => {
    world.runFor(500);
    return call.value ?? call.error;
  };
  world.boot();
  world.runFor(2000);
  expect(told(follow(at('x').submit$('first')))).toBe('first');

  // What x says takes longer than it waits.
  for (const node of cluster.nodes) world.network.narrow(['x', node], 0, 'held');
  const late = follow(at('x').submit$('late', { deadline: 1000 }));
  world.runFor(1500);
  expect(late.error).toBeInstanceOf(UnknownOutcomeError);
  expect(told(follow(at('a').submit$('newer')))).toBe('newer');

  world.network.heal();
  world.runFor(2000);
  expect(told(follow(at('a').query$(undefined)))).toBe('newer');
  expect(told(follow((late.error as UnknownOutcomeError).retry$()))).toBeInstanceOf(RefusedError);
});
