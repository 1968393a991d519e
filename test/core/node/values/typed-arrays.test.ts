import { group, multiPaxos, state } from '@synod/core';
import { expect, test } from 'vitest';
import { Cluster, follow } from '../cluster.js';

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
      query: (value, _: 'last') => value.last,
    }),
  );

test('a command with numbers in a Float64Array is refused, or arrives as it was', () => {
  const cluster = new Cluster();
  const handle = points();
  for (const self of ['a', 'b', 'c']) cluster.add(self, handle);
  cluster.run(2000);
  const client = cluster.node('a').of(handle);
  let told: ReturnType<typeof follow<number[]>> = { completed: false };
  try {
    told = follow(client.submit$({ at: new Float64Array([1.5, 2.5]) }));
  } catch (error) {
    told.error = error;
  }
  cluster.run(500);
  if (told.error !== undefined) expect(told.error).toMatchObject({ code: 'NOT_PLAIN_DATA' });
  else expect(told.value).toEqual([1.5, 2.5]);
});
