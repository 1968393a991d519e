import { type Changes, colocated, decorate, group, type MemoryStorage, multiPaxos, StoppedError, state, topology } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { filter, firstValueFrom, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { bootstrapSetField } from '../../../packages/core/src/cluster/identity/founding-nodes.js';
import { IDENTITY_KEY } from '../../../packages/core/src/cluster/identity/stored-identity.js';
import { Kind } from '../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import { encodeField } from '../../../packages/core/src/encoding/field-bytes.js';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

/** Advances virtual time, and lets pending promises settle in between. */
const advance = async (cluster: VirtualCluster, ms: number): Promise<void> => {
  for (let left = ms; left > 0; left -= 50) {
    cluster.run(50);
    await new Promise((resolve) => setImmediate(resolve));
  }
};

/** The state machine throws on this command. */
const BAD = 'bad';

/** Stores strings, and takes a snapshot after every few commands. */
const texts = (name = 'texts', keep = 0) =>
  group(
    name,
    multiPaxos({ snapshot: { slots: 8 }, keep }),
    state({
      initial: { texts: [] as string[] },
      apply(value, text: string) {
        if (text === BAD) throw new Error('not this one');
        return value.texts.push(text);
      },
      read: (value, _: 'all') => value.texts,
    }),
  );
type Texts = ReturnType<typeof texts>;

/** Collects the changes until the feed ends. */
const reading = (changes: Changes<string, number, 'all', string[]>) => {
  const read = {
    changes,
    commands: [] as string[],
    results: [] as (number | undefined)[],
    states: [] as string[][],
    positions: [] as string[],
    error: undefined as unknown,
    ended: false,
  };
  const go = async () => {
    for await (const { command, result, position, state } of changes) {
      if (state !== undefined) read.states.push(state.query('all'));
      else {
        read.commands.push(command as string);
        read.results.push(result);
      }
      read.positions.push(position);
    }
    read.ended = true;
  };
  go().catch((error) => {
    read.error = error;
  });
  return read;
};

const clusterOf = async (handle: Texts, cluster = new VirtualCluster(), ...selves: string[]): Promise<VirtualCluster> => {
  for (const self of selves.length > 0 ? selves : cluster.topology.nodes) cluster.start(self, { parts: [handle] });
  await advance(cluster, 2000);
  return cluster;
};

const submit = async (cluster: VirtualCluster, handle: Texts, node: string, ...batches: string[][]): Promise<void> => {
  for (const batch of batches) {
    const results = Promise.all(batch.map((text) => cluster.node(node).of(handle).submit(text)));
    await advance(cluster, 200);
    await results;
  }
};

const numbered = (count: number, from = 0): string[][] => Array.from({ length: count }, (_, i) => [`t${from + i}`]);

describe('changes', () => {
  test('are delivered in order at every node, with their results', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    const reads = ['a', 'b', 'c'].map((node) => reading(cluster.node(node).of(handle).changes()));
    await submit(cluster, handle, 'a', ['x', 'y'], ['z']);
    await advance(cluster, 1000);
    for (const { commands, results, error } of reads) {
      expect(error).toBe(undefined);
      expect(commands).toEqual(['x', 'y', 'z']);
      expect(results).toEqual([1, 2, 3]);
    }
    expect(reads[0]?.positions).toEqual(reads[1]?.positions);
  });

  test('continue at a node that cannot reach the successor of a leader that was about to become idle', async () => {
    let isInvited = false;
    const observer = decorate('leader', (actor) => (mailbox$, context) => {
      const isInvitation = (message: Message) =>
        message.kind === Kind.leaderHeartbeat && 'quiesces' in message && message.quiesces === true;
      return actor(mailbox$.pipe(tap(({ message }) => (isInvited ||= isInvitation(message)))), context);
    });
    const handle = texts();
    const cluster = new VirtualCluster({ parts: [handle, observer] }).startAll();
    const leader = cluster.leader();
    const [successor, cutOff] = cluster.running.filter((node) => node !== leader) as [string, string];
    cluster.network.partition([successor], [cutOff]);
    const read = reading(cluster.node(cutOff).of(handle).changes());
    await submit(cluster, handle, leader, ['x']);
    isInvited = false;
    cluster.runUntil(() => isInvited);
    await cluster.settle(cluster.node(leader).transferLeadership({ to: successor }));
    await submit(cluster, handle, successor, ['y']);
    await advance(cluster, 2000);
    expect(read.commands).toEqual(['x', 'y']);
  });

  test('include only commands that took effect', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    const read = reading(cluster.node('b').of(handle).changes());
    const client = cluster.node('a').of(handle);
    const outcomes = Promise.allSettled(['x', BAD, 'y', BAD].map((text) => client.submit(text)));
    await advance(cluster, 3000);
    expect((await outcomes).map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled', 'rejected']);
    expect([read.commands, read.results]).toEqual([
      ['x', 'y'],
      [1, 2],
    ]);
    // Nothing of the batch follows the last change, so the batch may be compacted.
    expect(read.positions.at(-1)).toMatch(/\.0$/);
  });

  test('resume after a position, also in the middle of a batch', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    await submit(cluster, handle, 'a', ['x', 'y', 'z'], ['last']);
    const all = reading(cluster.node('b').of(handle).changes());
    await advance(cluster, 500);
    expect(all.commands).toEqual(['x', 'y', 'z', 'last']);
    const rests = all.positions.map((after) => reading(cluster.node('c').of(handle).changes({ after })));
    await advance(cluster, 1500);
    expect(rests.map(({ commands }) => commands)).toEqual([['y', 'z', 'last'], ['z', 'last'], ['last'], []]);
  });

  test('resume after all nodes have restarted, though snapshots were taken', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    await submit(cluster, handle, 'a', ...numbered(20));
    const before = reading(cluster.node('b').of(handle).changes());
    await advance(cluster, 500);
    cluster.stop('a', 'b', 'c');
    await advance(cluster, 500);
    expect(before.error).toBeInstanceOf(StoppedError);
    await clusterOf(handle, cluster);
    const after = reading(
      cluster
        .node('b')
        .of(handle)
        .changes({ after: before.positions.at(-1) as string }),
    );
    await submit(cluster, handle, 'a', ...numbered(5, 20));
    await advance(cluster, 500);
    expect(after.error).toBe(undefined);
    expect(after.states).toEqual([]);
    expect([...before.commands, ...after.commands]).toEqual(numbered(25).flat());
  });

  test('start with the state if they were compacted, and follow it without a gap', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    await submit(cluster, handle, 'a', ...numbered(20));
    cluster.stop('a', 'b', 'c');
    await advance(cluster, 500);
    await clusterOf(handle, cluster);
    const read = reading(cluster.node('b').of(handle).changes({ states: true }));
    await submit(cluster, handle, 'a', ...numbered(5, 20));
    await advance(cluster, 1000);
    expect(read.error).toBe(undefined);
    expect(read.states).toHaveLength(1);
    expect([...(read.states[0] ?? []), ...read.commands]).toEqual(numbered(25).flat());
  });

  test('that are retained survive a restart of all nodes', async () => {
    const handle = texts('texts', 100_000);
    const cluster = await clusterOf(handle);
    await submit(cluster, handle, 'a', ...numbered(20));
    cluster.stop('a', 'b', 'c');
    await advance(cluster, 500);
    await clusterOf(handle, cluster);
    const read = reading(cluster.node('b').of(handle).changes());
    await submit(cluster, handle, 'a', ...numbered(5, 20));
    await advance(cluster, 500);
    expect(read.states).toEqual([]);
    expect(read.commands).toEqual(numbered(25).flat());
  });

  test('are served by another node if this one has compacted them', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    await submit(cluster, handle, 'a', ...numbered(20));
    cluster.stop('b');
    await advance(cluster, 500);
    await clusterOf(handle, cluster, 'b');
    const read = reading(cluster.node('b').of(handle).changes());
    await submit(cluster, handle, 'a', ['last']);
    await advance(cluster, 3000);
    expect(read.states).toEqual([]);
    expect(read.commands).toEqual([...numbered(20).flat(), 'last']);
  });

  test('reach clients without a replica, also when the serving node dies', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    await clusterOf(handle, cluster, 'client');
    const read = reading(cluster.node('client').of(handle).changes());
    for (const [i, node] of ['a', 'b', 'c'].entries()) {
      await submit(cluster, handle, 'client', ...numbered(3, 3 * i));
      cluster.stop(node);
      await advance(cluster, 3000);
      await clusterOf(handle, cluster, node);
    }
    await advance(cluster, 5000);
    expect(read.error).toBe(undefined);
    expect(read.commands).toEqual(numbered(9).flat());
  });

  test('reach members that execute nothing', async () => {
    const handle = texts();
    const roles = ['proposer', 'leader', 'acceptor'];
    const cluster = await clusterOf(handle, new VirtualCluster({ topology: topology({ a: ['*'], b: ['*'], c: roles }) }));
    const read = reading(cluster.node('c').of(handle).changes());
    await submit(cluster, handle, 'a', ...numbered(3));
    await advance(cluster, 2000);
    expect(read.commands).toEqual(numbered(3).flat());
  });

  test('reach a node that is no longer a member', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    const read = reading(cluster.node('c').of(handle).changes());
    await submit(cluster, handle, 'a', ['before']);
    const removed = cluster
      .node('a')
      .of(handle)
      .changeMembers({ remove: ['c'] });
    await advance(cluster, 3000);
    await removed;
    await submit(cluster, handle, 'a', ['after']);
    await advance(cluster, 5000);
    expect(read.error).toBe(undefined);
    expect(read.commands).toEqual(['before', 'after']);
  });

  test('end with an error if no replica responds', async () => {
    const handle = texts();
    const cluster = new VirtualCluster();
    const silent = decorate(
      'learner',
      (actor) => (mailbox$, context) => actor(mailbox$.pipe(filter(({ message }) => message.kind !== 'synod:changePageRequest')), context),
    );
    for (const self of ['a', 'b', 'c']) cluster.start(self, { parts: [handle, silent] });
    cluster.start('client', { parts: [handle] });
    await advance(cluster, 2000);
    const read = reading(cluster.node('client').of(handle).changes());
    await advance(cluster, 35_000);
    expect(read.error).toMatchObject({ name: 'RefusedError', code: 'UNAVAILABLE' });
  });

  test('larger than a message arrive whole', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    const large = ['x'.repeat(900_000), 'y'.repeat(700_000)];
    const read = reading(cluster.node('b').of(handle).changes());
    await submit(cluster, handle, 'a', large);
    await advance(cluster, 1000);
    expect(read.commands.map((text) => text.length)).toEqual([900_000, 700_000]);
  });

  test('wait for a slow reader', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    const changes = cluster.node('b').of(handle).changes();
    const first = changes.next();
    await submit(cluster, handle, 'a', ...numbered(3));
    expect((await first).value).toMatchObject({ command: 't0' });
    const { handled } = cluster.node('b').status();
    await advance(cluster, 500);
    // A node without requests is almost idle.
    expect(cluster.node('b').status().handled - handled).toBeLessThan(100);
    const second = changes.next();
    await advance(cluster, 500);
    expect((await second).value).toMatchObject({ command: 't1' });
  });

  test('end when the reader closes them, also during a pending read', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    const read = reading(cluster.node('b').of(handle).changes());
    await advance(cluster, 500);
    await read.changes.return();
    await advance(cluster, 50);
    expect(read.ended).toBe(true);
    await submit(cluster, handle, 'a', ['x']);
    expect(read.commands).toEqual([]);
  });

  test('can start at the current position, or with the current state', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    await submit(cluster, handle, 'a', ...numbered(3));
    const client = cluster.node('b').of(handle);
    const [now, state] = [reading(client.changes({ begin: 'now' })), reading(client.changes({ begin: 'state' }))];
    await advance(cluster, 500);
    await submit(cluster, handle, 'a', ...numbered(2, 3));
    await advance(cluster, 500);
    expect([now.states, now.commands]).toEqual([[], ['t3', 't4']]);
    expect([state.states, state.commands]).toEqual([[['t0', 't1', 't2']], ['t3', 't4']]);
    expect(() => client.changes({ begin: 'end' as 'now' })).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
  });

  test('are also available as an Observable, which stops on unsubscription', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    const seen: unknown[] = [];
    const subscription = cluster
      .node('b')
      .of(handle)
      .changes$()
      .subscribe(({ command }) => seen.push(command));
    await submit(cluster, handle, 'a', ['x'], ['y']);
    subscription.unsubscribe();
    await submit(cluster, handle, 'a', ['z']);
    await advance(cluster, 500);
    expect(seen).toEqual(['x', 'y']);
  });
});

describe('a position', () => {
  test('of another group or cluster is refused', async () => {
    const [handle, other] = [texts(), texts('other')];
    const cluster = new VirtualCluster({ topology: colocated(['a']) });
    cluster.start('a', { parts: [handle, other] });
    const elsewhere = await clusterOf(handle, new VirtualCluster({ topology: colocated(['z']), seed: 2 }));
    await advance(cluster, 2000);
    await submit(cluster, other, 'a', ['x']);
    await submit(elsewhere, handle, 'z', ['x']);
    const foreign = [reading(cluster.node('a').of(other).changes()), reading(elsewhere.node('z').of(handle).changes())];
    await advance(cluster, 500);
    await advance(elsewhere, 500);
    for (const { positions } of foreign) {
      const read = reading(
        cluster
          .node('a')
          .of(handle)
          .changes({ after: positions[0] as string }),
      );
      await advance(cluster, 500);
      expect(read.error).toMatchObject({ name: 'RefusedError', code: 'OTHER_LOG' });
    }
  });

  test('stays valid when the cluster id changes because more founders become known', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle, new VirtualCluster({ topology: colocated(['a']) }));
    await submit(cluster, handle, 'a', ['x']);
    const before = reading(cluster.node('a').of(handle).changes());
    await advance(cluster, 500);
    const { identity } = cluster.node('a').status();
    cluster.stop('a');
    const storage = cluster.storages.get('a') as MemoryStorage;
    const { generation } = await firstValueFrom(storage.open({ cluster: 'synod', node: 'a', newGeneration: '' }));
    const founding = new Map([
      ['a', generation],
      ['z', '0'.repeat(32)],
    ]);
    follow(storage.append([{ role: IDENTITY_KEY, bytes: encodeField(bootstrapSetField, founding) }]));
    follow(storage.close());
    cluster.start('a', { parts: [handle] });
    await advance(cluster, 2000);
    expect(cluster.node('a').status().identity).not.toBe(identity);
    await submit(cluster, handle, 'a', ['y']);
    const read = reading(
      cluster
        .node('a')
        .of(handle)
        .changes({ after: before.positions[0] as string }),
    );
    await advance(cluster, 500);
    expect(read).toMatchObject({ commands: ['y'], error: undefined });
  });

  test('that was never issued is refused', async () => {
    const handle = texts();
    const cluster = await clusterOf(handle);
    await submit(cluster, handle, 'a', ['x']);
    const client = cluster.node('b').of(handle);
    const read = reading(client.changes());
    await advance(cluster, 500);
    const beyond = reading(client.changes({ after: (read.positions[0] as string).replace(/\d+\.0$/, '1000.0') }));
    await advance(cluster, 5000);
    expect(beyond.error).toMatchObject({ name: 'RefusedError', code: 'BEYOND_THE_LOG' });
    for (const after of ['', 'x/1', 7, {}])
      expect(() => client.changes({ after: after as string })).toThrow(expect.objectContaining({ code: 'OTHER_LOG' }));
  });
});
