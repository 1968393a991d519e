import {
  createNode,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  type NodeEvent,
  StoppedError,
  startNode,
  UnknownOutcomeError,
} from '@synod/core';
import { type Recovered, STORAGE, type Storage } from '@synod/core/storage';
import { TRANSPORT, type Transport } from '@synod/core/transport';
import { EMPTY, NEVER, of, Subject, throwError } from 'rxjs';
import { describe, expect, test, vi } from 'vitest';
import { votesRecord } from '../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { EntryType, emptyEntry, sizeOfEntry } from '../../../packages/core/src/replication/log/entry.js';
import { Cluster, colocatedOne, counters, follow, part } from './cluster.js';

/** A storage and a transport that write down what is asked of them, in order. */
const recorded = (
  over: Partial<Storage & { start: Transport['start']; stop: Transport['stop'] }> = {},
  memory: MemoryStorage = new MemoryStorage(),
) => {
  const asked: string[] = [];
  const note = <T>(what: string, source: () => T): (() => T) => {
    return () => {
      asked.push(what);
      return source();
    };
  };
  const storage: Storage = {
    capabilities: memory.capabilities,
    open: (identity) => note('open', () => over.open?.(identity) ?? memory.open(identity))(),
    append: (records) => over.append?.(records) ?? memory.append(records),
    checkpoint: (role, covers, state) => memory.checkpoint(role, covers, state),
    close: note('close', () => over.close?.() ?? memory.close()),
  };
  const transport: Transport = {
    inbound$: NEVER,
    status$: NEVER,
    capabilities: { maxFrameBytes: 1 << 24 },
    start: note('start', () => over.start?.() ?? EMPTY),
    send: () => true,
    stop: note('stop', () => over.stop?.() ?? EMPTY),
    unwrap: () => undefined,
  };
  const parts = [
    part(({ bind }) => {
      bind(STORAGE).toConstantValue(storage);
    }),
    part(({ bind }) => {
      bind(TRANSPORT).toConstantValue(transport);
    }),
  ];
  const cluster = new Cluster(colocatedOne);
  const handle = counters('a');
  const node = createNode({ self: 'a', cluster: colocatedOne }, cluster.time(), ...parts, handle);
  return { node, asked, cluster, client: () => node.of(handle), parts: [cluster.time(), ...parts, handle] };
};

describe('a node that starts', () => {
  test('opens its storage, then its transport, and only then runs', () => {
    const { node, asked } = recorded();
    const events: string[] = [];
    node.events$.subscribe(({ event }) => events.push(event));
    expect(node.status().state).toBe('starting');
    expect(asked).toEqual([]);
    expect(follow(node.start$()).completed).toBe(true);
    expect(asked).toEqual(['open', 'start']);
    expect(node.status().state).toBe('running');
    expect(events).toEqual(['started']);
  });

  test('takes no calls before it runs', () => {
    const { client } = recorded();
    expect(follow(client().submit$({ add: 1 })).error).toMatchObject({ code: 'NOT_RUNNING' });
  });

  test('is started once: a second start is refused, and the first goes on', () => {
    const { node, client, cluster } = recorded();
    follow(node.start$());
    expect(follow(node.start$()).error).toMatchObject({ code: 'STARTED_BEFORE' });
    cluster.run(2000);
    const added = follow(client().submit$({ add: 1 }));
    cluster.run(100);
    expect(added.value).toBe(1);
  });

  test('fails if its storage does not open: the transport is never started, and nothing is left open', () => {
    const { node, asked } = recorded({ open: () => throwError(() => new Error('damaged')) });
    expect(follow(node.start$()).error).toMatchObject({ message: 'damaged' });
    expect(asked).toEqual(['open', 'stop', 'close']);
    expect(node.status().state).toBe('failed');
    expect(follow(node.failure$)).toMatchObject({ value: { message: 'damaged' }, completed: true });
  });

  test('rejects only when what it had opened is closed', () => {
    const closed$ = new Subject<never>();
    const { node } = recorded({ start: () => throwError(() => new Error('address in use')), close: () => closed$ });
    const started = follow(node.start$());
    expect(started.error).toBeUndefined();
    closed$.complete();
    expect(started.error).toMatchObject({ message: 'address in use' });
  });

  test('fails if an actor cannot recover, and then never starts its transport', () => {
    const roles = new Map([['counters/acceptor', { records: [Uint8Array.of(99)] }]]);
    const { node, asked } = recorded({ open: () => of<Recovered>({ generation: 'g', position: 1, roles }) });
    expect(follow(node.start$()).error).toMatchObject({
      code: 'UNKNOWN_FORMAT',
      message: expect.stringContaining('a record of unknown kind 99'),
    });
    expect(asked).toEqual(['open', 'stop', 'close']);
  });

  test('fails in words if a newer version wrote its log', () => {
    const record = votesRecord({ round: 1, node: 'a' }, 0, [emptyEntry(EntryType.Noop, 1)], 0);
    const entry = record.length - sizeOfEntry(emptyEntry(EntryType.Noop, 1));
    const roles = new Map([['counters/acceptor', { records: [record.with(entry, 0x1f)] }]]);
    const { node } = recorded({ open: () => of<Recovered>({ generation: 'g', position: 1, roles }) });
    const message = expect.stringMatching(/type 31.*written by a newer version.*Install the version that the other nodes run/);
    expect(follow(node.start$()).error).toMatchObject({ code: 'UNKNOWN_FORMAT', message });
  });

  test('and is stopped meanwhile starts nothing more', () => {
    const open$ = new Subject<Recovered>();
    const { node, asked } = recorded({ open: () => open$ });
    const started = follow(node.start$());
    expect(follow(node.stop$()).completed).toBe(true);
    open$.next({ generation: 'g', position: 0, roles: new Map() });
    open$.complete();
    expect(started).toMatchObject({ completed: true });
    expect(asked).toEqual(['open', 'stop', 'close']);
    expect(node.status().state).toBe('stopped');
  });

  test('rejects as a promise too', async () => {
    const { parts } = recorded({ open: () => Promise.reject(new Error('damaged')) });
    await expect(startNode({ self: 'a', cluster: colocatedOne }, ...parts)).rejects.toThrow('damaged');
  });

  test('rejects if the node fails while it asks the others for their cluster, once nothing is left open', async () => {
    const before = Cluster.of('a', 'b', 'c');
    follow(before.node('a').stop$());
    const { parts, cluster, asked } = recorded({ append: () => throwError(() => new Error('the disk is gone')) }, before.storages.get('a'));
    const starting = startNode({ self: 'a', cluster: before.topology }, ...parts);
    const rejected = expect(starting).rejects.toThrow('the disk is gone');
    await new Promise(setImmediate);
    cluster.run(1000);
    await rejected;
    expect(asked).toEqual(['open', 'start', 'stop', 'close']);
  });

  test('replays the events of cluster discovery to an immediate subscriber', async () => {
    const cluster = Cluster.of('a', 'b', 'c');
    const self = cluster.follower;
    follow(cluster.node(self).stop$());
    const disk = memoryStorage(cluster.storages.get(self));
    const parts = [cluster.time(), memoryTransport(cluster.network), disk, counters(self)];
    const starting = startNode({ self, cluster: cluster.topology }, ...parts);
    await new Promise(setImmediate);
    cluster.run(1000);
    const node = await starting;
    const events: NodeEvent[] = [];
    node.events$.subscribe((event) => events.push(event));
    expect(events).toContainEqual(expect.objectContaining({ event: 'following', leader: cluster.leader }));

    // Nobody hears it twice, and nobody later.
    const { length } = events;
    cluster.run(1000);
    expect(events).toHaveLength(length);
    await new Promise((resolve) => setTimeout(resolve, 1));
    const late = vi.fn();
    node.events$.subscribe(late);
    expect(late).not.toHaveBeenCalled();
  });
});

describe('a node that stops', () => {
  test('closes transport and storage even if either fails, and reports the stop once', () => {
    const { node, asked } = recorded({ stop: () => throwError(() => new Error('socket')) });
    const events: NodeEvent[] = [];
    follow(node.start$());
    node.events$.subscribe((event) => events.push(event));
    expect(follow(node.stop$()).error).toMatchObject({ message: 'socket' });
    expect(follow(node.stop$()).error).toMatchObject({ message: 'socket' });
    expect(asked).toEqual(['open', 'start', 'stop', 'close']);
    expect(events).toEqual([{ event: 'stopped' }]);
    expect(follow(node.failure$)).toEqual({ completed: true });
  });

  test('waits for both to close', () => {
    const closed$ = new Subject<never>();
    const { node } = recorded({ close: () => closed$ });
    follow(node.start$());
    const stopped = follow(node.stop$());
    expect(stopped.completed).toBe(false);
    closed$.complete();
    expect(stopped.completed).toBe(true);
  });

  test('fails a pending command with an unknown outcome, rejects a pending query, and refuses new calls', () => {
    const cluster = Cluster.of();
    const client = cluster.client('a');
    const submitted = follow(client.submit$({ add: 1 }));
    const asked = follow(client.query$('total'));
    // The turn ends, and what was gathered in it goes to the proposer.
    cluster.scheduler.step();
    const unsent = follow(client.submit$({ add: 1 }));
    follow(cluster.node('a').stop$());
    expect(submitted.error).toBeInstanceOf(UnknownOutcomeError);
    expect(asked.error).toMatchObject({ code: 'STOPPED' });
    expect(unsent.error).toMatchObject({ code: 'STOPPED', message: expect.stringContaining('before anything was sent') });
    for (const late of [follow(client.submit$({ add: 1 })), follow(client.query$('total'))])
      expect(late.error).toBeInstanceOf(StoppedError);
  });

  test('answers the retry of an unknown outcome with an error, for it is gone', async () => {
    const cluster = Cluster.of();
    const submitted = follow(cluster.client('a').submit$({ add: 1 }));
    cluster.scheduler.step();
    follow(cluster.node('a').stop$());
    await expect((submitted.error as UnknownOutcomeError).retry()).rejects.toBeInstanceOf(StoppedError);
  });

  test('rejects promised calls as it does observed ones', async () => {
    const cluster = Cluster.of();
    const submitted = cluster.client('a').submit({ add: 1 });
    const asked = cluster.client('a').query('total');
    cluster.scheduler.step();
    follow(cluster.node('a').stop$());
    await expect(submitted).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    await expect(asked).rejects.toMatchObject({ code: 'STOPPED' });
    await expect(cluster.client('a').submit({ add: 1 })).rejects.toMatchObject({ code: 'NOT_RUNNING' });
  });

  test('recovers in its next life from the storage that it is given again', () => {
    const cluster = Cluster.of();
    follow(cluster.client('a').submit$({ add: 5 }));
    cluster.run(500);
    for (const self of ['a', 'b', 'c']) follow(cluster.node(self).stop$());
    for (const self of ['a', 'b']) cluster.add(self);
    cluster.run(3000);
    const read = follow(cluster.client('b').query$('total'));
    cluster.run(500);
    expect(read.value).toBe(5);
  });
});

describe('the status of a node, followed,', () => {
  test('ends when the node stops, and leaves no timer behind', () => {
    const { node, cluster } = recorded();
    follow(node.start$());
    const status = follow(node.status$);
    cluster.run(1000);
    expect(status).toMatchObject({ completed: false, value: { state: 'running' } });
    follow(node.stop$());
    expect(status).toMatchObject({ completed: true, value: { state: 'stopped' } });
    cluster.scheduler.flush();
    expect(follow(node.status$)).toMatchObject({ completed: true, value: { state: 'stopped' } });
  });

  test('ends when the node fails', () => {
    const { node, cluster } = recorded({ append: () => throwError(() => new Error('the disk is full')) });
    const status = follow(node.status$);
    follow(node.start$());
    cluster.run(5000);
    expect(status).toMatchObject({ completed: true, value: { state: 'failed' } });
  });
});

describe('a node that fails', () => {
  test('stops handling messages, reports the error once to current and late subscribers, and fails its calls', () => {
    const cluster = Cluster.of();
    const { follower } = cluster;
    const node = cluster.node(follower);
    const failures: Error[] = [];
    node.failure$.subscribe((error) => failures.push(error));
    const doomed = follow(cluster.client(follower).submit$({ explode: follower }));
    const behind = follow(cluster.client(follower).submit$({ add: 1 }));
    cluster.run(200);
    expect(failures).toHaveLength(1);
    expect(failures[0]?.message).toMatch(
      /^the state machine threw at slot \d+, command 0 of its batch \(\{ explode: "\w" \}\): Error: this replica cannot\. Other replicas executed this command/,
    );
    expect(follow(node.failure$).value).toBe(failures[0]);
    expect(node.status().state).toBe('failed');
    // The others could apply it: whether the caller heard of it depends on who was first, but nobody waits for ever.
    for (const call of [doomed, behind]) expect(call.value !== undefined || call.error instanceof UnknownOutcomeError).toBe(true);
    expect(follow(cluster.client(follower).query$('total')).error).toMatchObject({ code: 'NOT_RUNNING' });
    const others = follow(cluster.client(cluster.leader).submit$({ add: 2 }));
    cluster.run(200);
    expect(others.value).toBeGreaterThanOrEqual(2);
  });

  test('because its storage cannot append acknowledges nothing after it', () => {
    let broken = false;
    const memory = new MemoryStorage();
    const { node, client, cluster, asked } = recorded(
      { append: (records) => (broken ? throwError(() => new Error('EIO')) : memory.append(records)) },
      memory,
    );
    follow(node.start$());
    cluster.run(2000);
    broken = true;
    const submitted = follow(client().submit$({ add: 1 }));
    cluster.run(100);
    expect(submitted.error).toBeInstanceOf(UnknownOutcomeError);
    expect(follow(node.failure$).value).toMatchObject({ code: 'STORAGE_FAILED' });
    expect(asked).toEqual(['open', 'start', 'stop', 'close']);
  });

  test('does not start again', () => {
    const { node } = recorded({ open: () => throwError(() => new Error('damaged')) });
    follow(node.start$());
    expect(follow(node.start$()).error).toMatchObject({ code: 'STARTED_BEFORE' });
  });
});
