import { colocated, group, multiPaxos, type ReplicatedClient, stateMachine } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { TotalsCluster, totals } from '../../../../support/totals-cluster.js';
import { Cluster, follow } from '../../../node/cluster.js';

test('speculativePaxos: a query is answered though another one of its batch was given up, and a command overtakes it', () => {
  const cluster = new TotalsCluster(speculativePaxos(totals), colocated(['a', 'b', 'c']), ['outside']).begun();
  cluster.add('outside', 'x');
  cluster.run(1000);
  cluster.world.network.partition(['outside'], ['a', 'b', 'c']);
  const query = (deadline: number) => follow(cluster.at('outside').query$('x', { deadline }));
  const [short, long] = [query(500), query(20_000)];
  cluster.run(1000);
  expect(short.error).toBeDefined();
  cluster.world.network.heal();
  cluster.add('outside', 'x');
  cluster.run(5000);
  expect(long.value).toBeDefined();
});

test('epaxos: a command happens though another one of its batch was given up while no member could be reached', () => {
  const cluster = new TotalsCluster(epaxos(totals), colocated(['a', 'b', 'c']), ['guest']).begun();
  cluster.world.network.partition(['guest'], ['a', 'b', 'c']);
  const short = cluster.add('guest', 'x', 1, 500);
  const long = cluster.add('guest', 'x', 10, 20_000);
  cluster.run(1000);
  expect([short.error, long.error]).toMatchObject([{ code: 'UNAVAILABLE' }, undefined]);
  cluster.world.network.heal();
  cluster.run(2000);
  expect(long.value).toBe(10);
});

/** Commands and results that a codec of the user's own cannot decode. */
const strict = {
  encode: (value: unknown) => new TextEncoder().encode(String(value)),
  decode(bytes: Uint8Array) {
    const text = new TextDecoder().decode(bytes);
    if (text === 'bad') throw new Error('it is bad');
    return text;
  },
};

test('multiPaxos: a command that no replica can decode, and a result that its caller cannot, cost no other call of the batch anything', () => {
  const cluster = new Cluster();
  const echo = () =>
    group(
      'echo',
      multiPaxos(),
      stateMachine(() => ({
        apply: (command: string) => (command === 'ask for bad' ? 'bad' : `did ${command}`),
        query: () => 0,
        snapshot: () => [],
        restore: () => {},
        codecs: { command: strict, result: strict },
      })),
    );
  const handle = echo();
  for (const self of ['a', 'b', 'c']) cluster.add(self, handle as never);
  cluster.run(2000);
  const client = cluster.node('a').of(handle) as unknown as ReplicatedClient;
  const told = ['one', 'bad', 'two', 'ask for bad', 'three'].map((command) => follow(client.submit$(command)));
  cluster.run(1000);
  expect(told.map(({ value, error }) => value ?? (error as Error & { code?: string }).code ?? (error as Error).message)).toEqual([
    'did one',
    'COMMAND_REFUSED',
    'did two',
    'it is bad',
    'did three',
  ]);
});
