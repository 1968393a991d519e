import { connect } from '@nats-io/transport-node';
import { colocated, type Group, group, memoryStorage, type ReplicatedClient, type RunningNode, startNode, state } from '@synod/core';
import { speculativePaxos } from '@synod/speculative-paxos';
import { type NatsOptions, natsTransport } from '@synod/transport-nats';
import { expect, onTestFinished, test } from 'vitest';
import { LONG_DEADLINE } from '../support/single-node.js';
import { bytes, NODES, type Probe, received, reported, resendUntil, runningNatsServer, started } from './support.js';

const ALL = 'synod.test.~all';
const cluster = colocated(NODES);

const counters = (): Group<ReplicatedClient<number, number, string, number>> =>
  group(
    'counters',
    speculativePaxos(
      state({
        initial: { total: 0 },
        apply: (value, add: number) => (value.total += add),
        read: (value, _query: string) => value.total,
      }),
      { confirm: false },
    ),
  );

/** Returns a function that counts the messages published on the broadcast subject so far. */
const countBroadcasts = async (servers: string) => {
  const connection = await connect({ servers });
  onTestFinished(() => connection.close());
  let count = 0;
  connection.subscribe('synod.*.~all', { callback: () => void count++ });
  await connection.flush();
  return async () => {
    await connection.flush();
    return count;
  };
};

const startAll = async (
  served: ReturnType<typeof counters>,
  optionsOf: (node: string) => NatsOptions | Promise<NatsOptions>,
): Promise<readonly RunningNode[]> =>
  Promise.all(
    NODES.map(async (self) => {
      const node = await startNode({ self, cluster }, natsTransport(await optionsOf(self)), memoryStorage(), served);
      onTestFinished(() => node.stop());
      return node;
    }),
  );

/** Submits `times` sequential increments on each node, on all nodes concurrently. */
const addAll = async (nodes: readonly RunningNode[], served: ReturnType<typeof counters>, times: number): Promise<void> => {
  const addSequentially = async (node: RunningNode): Promise<void> => {
    for (let i = 0; i < times; i++) await node.of(served).submit(1, LONG_DEADLINE);
  };
  await Promise.all(nodes.map(addSequentially));
};

test('Speculative Paxos broadcasts commands on one subject, and every node applies each once', async () => {
  const { url } = await runningNatsServer();
  const [served, count] = [counters(), await countBroadcasts(url)];
  const nodes = await startAll(served, () => ({ servers: url }));
  let added = 0;
  // Commands are broadcast only once all nodes have confirmed that they receive broadcasts.
  for (let published = 0; published < 30; added += 30) {
    const before = await count();
    await addAll(nodes, served, 10);
    published = (await count()) - before;
  }
  for (const node of nodes) expect(await node.of(served).query('total', LONG_DEADLINE)).toBe(added);
});

test('Speculative Paxos still commits if one node may not subscribe to the broadcast subject', async () => {
  const allowed = '["synod.>", "_INBOX.>"]';
  const { url } = await runningNatsServer(`authorization { users: [
    { user: new, password: x, permissions: { publish: ${allowed}, subscribe: ${allowed} } }
    { user: old, password: x, permissions: { publish: ${allowed}, subscribe: { allow: ${allowed}, deny: "synod.*.~all" } } }
  ] }`);
  const served = counters();
  const nodes = await startAll(served, (node) => ({ servers: url, user: node === 'c' ? 'old' : 'new', pass: 'x' }));
  await addAll(nodes, served, 50);
  for (const node of nodes) expect(await node.of(served).query('total', LONG_DEADLINE)).toBe(150);
});

/** Broadcasts `text` repeatedly until `to` has received it. */
const broadcastTo = (from: Probe, text: string, to: Probe): Promise<unknown> =>
  resendUntil(() => void from.transport.broadcast?.(bytes(text)), received(to, text));

test('an application-supplied connection receives broadcasts, including its own', async () => {
  const { url } = await runningNatsServer();
  const connection = await connect({ servers: url });
  onTestFinished(() => connection.close());
  const [a, b] = [await started('a', { connection }), await started('b', { servers: url })];
  for (const { transport } of [a, b]) transport.hearBroadcasts();
  for (const from of [a, b]) for (const to of [a, b]) await broadcastTo(from, `${from === a} ${to === a}`, to);
});

test('broadcasts stay within their cluster, and one over the limit is refused', async () => {
  const { url } = await runningNatsServer();
  const [a, b] = [await started('a', { servers: url, maxFrameBytes: 2000 }), await started('b', { servers: url }, { cluster: 'other' })];
  for (const { transport } of [a, b]) transport.hearBroadcasts();
  const delivered: Uint8Array[] = [];
  b.frames$.subscribe((frame) => delivered.push(frame));
  await broadcastTo(a, 'of test', a);
  await broadcastTo(b, 'of other', b);
  expect(delivered.map((frame) => Buffer.from(frame).toString())).not.toContain('of test');
  const stranger = await connect({ servers: url });
  onTestFinished(() => stranger.close());
  stranger.publish(ALL, new Uint8Array(2001));
  await reported(a, 'refused', ({ reason }) => reason.includes('more than 2000 bytes'));
  await broadcastTo(a, 'still there', a);
});
