import { group, multiPaxos, state } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const points = () =>
  group(
    'points',
    multiPaxos(),
    state({
      initial: { last: [] as number[] },
      apply(value, command: { readonly at: ArrayLike<number> }) {
        value.last = Array.from(command.at);
        return value.last;
      },
      read: (value, _: 'last') => value.last,
    }),
  );

test('a Float64Array in a command arrives unchanged', () => {
  const handle = points();
  const cluster = new VirtualCluster({ parts: [handle] }).startAll();
  const client = cluster.node('a').of(handle);
  expect(cluster.outcome(client.submit$({ at: new Float64Array([1.5, 2.5]) }))).toEqual([1.5, 2.5]);
});
