import { colocated, group, type StateMachinePart, state } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { describe, expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';

class Money {
  currency = 'EUR';
  get cents(): number {
    return 5;
  }
}

type Machine = StateMachinePart<string, number | undefined, null, null>;

describe.each([
  ['EPaxos', (machine: Machine) => epaxos(machine, undefined, { confirm: false })],
  ['Speculative Paxos', (machine: Machine) => speculativePaxos(machine, { confirm: false })],
])('a new group under %s', (_, protocol) => {
  const release = (added = {}) =>
    group(
      'value',
      protocol(
        state({
          initial: { counts: {} as Record<string, number>, price: {}, ...added },
          apply: (value, word: string) =>
            word === 'price' ? void (value.price = new Money()) : (value.counts[word] = (value.counts[word] ?? 0) + 1),
          read: (_, query: null) => query,
        }),
      ),
    );
  const value = release();
  const start = () => new VirtualCluster({ topology: colocated(['a']), parts: [value], mayFail: true }).startAll();

  test('has ordinary keys, and refuses an instance that would lose data, also after restarts', async () => {
    const cluster = start();
    for (const [round, stop] of (['crash', 'stopGracefully', 'crash'] as const).entries()) {
      const client = cluster.node('a').of(value);
      expect(await cluster.settle(client.submit(round < 2 ? 'constructor' : '__proto__'))).toBe([1, 2, 1][round]);
      await expect(cluster.settle(client.submit('price'))).rejects.toMatchObject({ code: 'NOT_PLAIN_DATA' });
      cluster[stop]('a').start('a');
    }
  });

  test.each(['crash', 'stopGracefully'] as const)('refuses a field that is added to initial, and keeps its data (%s)', async (stop) => {
    const cluster = start();
    await cluster.settle(cluster.node('a').of(value).submit('word'));
    cluster[stop]('a');
    const next = release({ views: 0 });
    const deploy = async () =>
      cluster.settle(
        cluster
          .start('a', { parts: [next] })
          .of(next)
          .query(null),
      );
    await expect(deploy()).rejects.toThrow('new field "views"');
    expect(
      await cluster.settle(
        cluster
          .restart('a', { parts: [value] })
          .of(value)
          .submit('word'),
      ),
    ).toBe(2);
  });
});
