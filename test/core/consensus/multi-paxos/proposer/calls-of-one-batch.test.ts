import { group, multiPaxos, type ProtocolPart, type ReplicatedClient, stateMachine, type UnknownOutcomeError } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { follow } from '../../../../support/follow.js';
import { type Add, totals } from '../../../../support/totals.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

/** Returns three members, and a client on a node of its own. */
const clusterWithClient = (protocol: ProtocolPart<ReplicatedClient<Add, number, string, number>>) => {
  const handle = group('totals', protocol);
  const cluster = new VirtualCluster({ parts: [handle], network: { ...calm, delay: always(5) } }).startAll(['a', 'b', 'c', 'client']);
  return { cluster, client: cluster.node('client').of(handle) };
};

test('speculativePaxos: a query completes although another query of its batch timed out and a command overtakes it', () => {
  const { cluster, client } = clusterWithClient(speculativePaxos(totals, { confirm: false }));
  follow(client.submit$({ to: 'x', add: 1 }));
  cluster.run(1000);
  cluster.isolate('client');
  const query = (deadline: number) => follow(client.query$('x', { deadline }));
  const [short, long] = [query(500), query(20_000)];
  cluster.run(1000);
  expect(short.error).toBeDefined();
  cluster.network.heal();
  follow(client.submit$({ to: 'x', add: 1 }));
  cluster.run(5000);
  expect(long.value).toBeDefined();
});

test('epaxos: a command is executed although another command of its batch timed out while no member was reachable', () => {
  const { cluster, client } = clusterWithClient(epaxos(totals, undefined, { confirm: false }));
  cluster.isolate('client');
  const short = follow(client.submit$({ to: 'x', add: 1 }, { deadline: 500 }));
  const long = follow(client.submit$({ to: 'x', add: 10 }, { deadline: 20_000 }));
  cluster.run(1000);
  expect([short.error, long.error]).toMatchObject([{ code: 'UNAVAILABLE' }, undefined]);
  cluster.network.heal();
  cluster.run(2000);
  expect(long.value).toBe(10);
});

/** A custom codec that cannot decode the value "bad". */
const strict = {
  encode: (value: unknown) => new TextEncoder().encode(String(value)),
  decode(bytes: Uint8Array) {
    const text = new TextDecoder().decode(bytes);
    if (text === 'bad') throw new Error('it is bad');
    return text;
  },
};

test('multiPaxos: an undecodable command or result does not affect the other calls of its batch', () => {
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
  const cluster = new VirtualCluster({ parts: [handle] }).startAll();
  const client = cluster.node('a').of(handle) as unknown as ReplicatedClient;
  const calls = ['one', 'bad', 'two', 'ask for bad', 'three'].map((command) => follow(client.submit$(command)));
  cluster.run(1000);
  expect(calls.map(({ value, error }) => value ?? (error as Error & { code?: string }).code ?? (error as Error).message)).toEqual([
    'did one',
    'COMMAND_REFUSED',
    'did two',
    'it is bad',
    'did three',
  ]);
});

test('multiPaxos: each command of a batch gets its own result if they are retried one after another', () => {
  const handle = group('totals', multiPaxos(), totals);
  const cluster = new VirtualCluster({ parts: [handle], network: { ...calm, delay: always(20) } }).startAll(['a', 'b', 'c', 'client']);
  const client = cluster.node('client').of(handle);
  cluster.outcome(client.submit$({ to: 'other', add: 1 }));
  const calls = [1, 10, 100].map((add) => follow(client.submit$({ to: 'x', add }, { deadline: 900 })));
  cluster.run(30).isolate('client');
  cluster.run(1500).network.heal();
  expect(calls.map(({ error }) => cluster.outcome((error as UnknownOutcomeError<number>).retry$()))).toEqual([1, 11, 111]);
});
