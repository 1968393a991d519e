import { colocated, group, MemoryStorage, multiPaxos, type NodeEvent, StoppedError, UnknownOutcomeError } from '@synod/core';
import { type Recovered, STORAGE, type Storage } from '@synod/core/storage';
import { TRANSPORT, type Transport } from '@synod/core/transport';
import { EMPTY, NEVER, of, Subject, throwError } from 'rxjs';
import { describe, expect, test, vi } from 'vitest';
import { votesRecord } from '../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { EntryType, emptyEntry, sizeOfEntry } from '../../../packages/core/src/replication/log/entry.js';
import { counterAt, counters } from '../../support/counters.js';
import { follow } from '../../support/follow.js';
import { settingsFor } from '../../support/legacy-format.js';
import { constantPart } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

/** Creates a node whose storage and transport record their calls in order. */
const recorded = (
  over: Partial<Storage & { start: Transport['start']; stop: Transport['stop'] }> = {},
  memory: MemoryStorage = new MemoryStorage(),
) => {
  const calls: string[] = [];
  const note = <T>(what: string, source: () => T): (() => T) => {
    return () => {
      calls.push(what);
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
    isLocal: true,
    start: note('start', () => over.start?.() ?? EMPTY),
    send: () => true,
    stop: note('stop', () => over.stop?.() ?? EMPTY),
    unwrap: () => undefined,
  };
  const parts = [constantPart(STORAGE, storage), constantPart(TRANSPORT, transport), counters];
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts });
  const node = cluster.create('a');
  return { node, calls, cluster, client: () => node.of(counters) };
};

describe('a node that starts', () => {
  test('opens its storage, then its transport, and only then runs', () => {
    const { node, calls } = recorded();
    const events: string[] = [];
    node.events$.subscribe(({ event }) => events.push(event));
    expect(node.status().state).toBe('starting');
    expect(calls).toEqual([]);
    expect(follow(node.start$()).completed).toBe(true);
    expect(calls).toEqual(['open', 'start']);
    expect(node.status().state).toBe('running');
    expect(events).toEqual(['started']);
  });

  test('refuses calls before it runs', () => {
    const { client } = recorded();
    expect(follow(client().submit$({ add: 1 })).error).toMatchObject({ code: 'NOT_RUNNING' });
  });

  test('refuses a second start, and keeps running', () => {
    const { node, client, cluster } = recorded();
    follow(node.start$());
    expect(follow(node.start$()).error).toMatchObject({ code: 'STARTED_BEFORE' });
    cluster.run(2000);
    const added = follow(client().submit$({ add: 1 }));
    cluster.run(100);
    expect(added.value).toBe(1);
  });

  test('fails if its storage does not open: the transport is never started, and nothing is left open', () => {
    const { node, calls } = recorded({ open: () => throwError(() => new Error('damaged')) });
    expect(follow(node.start$()).error).toMatchObject({ message: 'damaged' });
    expect(calls).toEqual(['open', 'stop', 'close']);
    expect(node.status().state).toBe('failed');
    expect(follow(node.failure$)).toMatchObject({ value: { message: 'damaged' }, completed: true });
  });

  test('reports a failure only after it has closed everything that it opened', () => {
    const closed$ = new Subject<never>();
    const { node } = recorded({ start: () => throwError(() => new Error('address in use')), close: () => closed$ });
    const started = follow(node.start$());
    expect(started.error).toBeUndefined();
    closed$.complete();
    expect(started.error).toMatchObject({ message: 'address in use' });
  });

  test('fails if an actor cannot recover, and then never starts its transport', () => {
    const roles = new Map([['counters/acceptor', { records: [Uint8Array.of(99)] }]]);
    const { node, calls } = recorded({ open: () => of<Recovered>({ generation: 'g', position: 1, roles }) });
    expect(follow(node.start$()).error).toMatchObject({
      code: 'UNKNOWN_FORMAT',
      message: expect.stringContaining('a record of unknown kind 99'),
    });
    expect(calls).toEqual(['open', 'stop', 'close']);
  });

  test('fails with an explanation if a newer release wrote its log', () => {
    const record = votesRecord({ round: 1, node: 'a' }, 0, [emptyEntry(EntryType.Noop, 1)], 0);
    const entry = record.length - sizeOfEntry(emptyEntry(EntryType.Noop, 1));
    const roles = new Map([['counters/acceptor', { records: [record.with(entry, 0x1f)] }]]);
    const { node } = recorded({ open: () => of<Recovered>({ generation: 'g', position: 1, roles }) });
    const message = expect.stringMatching(/type 31.*written by a newer version.*Install the version that the other nodes run/);
    expect(follow(node.start$()).error).toMatchObject({ code: 'UNKNOWN_FORMAT', message });
  });

  test('opens nothing more if it is stopped during startup', () => {
    const open$ = new Subject<Recovered>();
    const { node, calls } = recorded({ open: () => open$ });
    const started = follow(node.start$());
    expect(follow(node.stop$()).completed).toBe(true);
    open$.next({ generation: 'g', position: 0, roles: new Map() });
    open$.complete();
    expect(started).toMatchObject({ completed: true });
    expect(calls).toEqual(['open', 'stop', 'close']);
    expect(node.status().state).toBe('stopped');
  });

  test('makes startNode reject if it fails', async () => {
    const { cluster } = recorded({ open: () => Promise.reject(new Error('damaged')) });
    await expect(cluster.startAsync('a')).rejects.toThrow('damaged');
  });

  test('makes startNode reject if it fails during the cluster id check, after closing everything', async () => {
    const before = new VirtualCluster({ parts: [counters] }).startAll();
    before.stop('a');
    const { cluster, calls } = recorded({ append: () => throwError(() => new Error('the disk is gone')) }, before.storages.get('a'));
    const starting = cluster.startAsync('a', { cluster: before.topology });
    const rejected = expect(starting).rejects.toThrow('the disk is gone');
    await new Promise(setImmediate);
    cluster.run(1000);
    await rejected;
    expect(calls).toEqual(['open', 'start', 'stop', 'close']);
  });

  test('replays the events of cluster discovery to an immediate subscriber', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const self = cluster.follower();
    cluster.stop(self);
    const starting = cluster.startAsync(self);
    await new Promise(setImmediate);
    cluster.run(1000);
    const node = await starting;
    const events: NodeEvent[] = [];
    node.events$.subscribe((event) => events.push(event));
    expect(events).toContainEqual(expect.objectContaining({ event: 'following', leader: cluster.leader() }));

    // Events are not delivered twice, and a later subscriber gets no replay.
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
    const { node, calls } = recorded({ stop: () => throwError(() => new Error('socket')) });
    const events: NodeEvent[] = [];
    follow(node.start$());
    node.events$.subscribe((event) => events.push(event));
    expect(follow(node.stop$()).error).toMatchObject({ message: 'socket' });
    expect(follow(node.stop$()).error).toMatchObject({ message: 'socket' });
    expect(calls).toEqual(['open', 'start', 'stop', 'close']);
    expect(events).toEqual([{ event: 'stopped' }]);
    expect(follow(node.failure$)).toEqual({ completed: true });
  });

  test('waits until its storage has closed', () => {
    const closed$ = new Subject<never>();
    const { node } = recorded({ close: () => closed$ });
    follow(node.start$());
    const stopped = follow(node.stop$());
    expect(stopped.completed).toBe(false);
    closed$.complete();
    expect(stopped.completed).toBe(true);
  });

  test('fails a pending command with an unknown outcome, rejects a pending query, and refuses new calls', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const client = cluster.node('a').of(counters);
    const submitted = follow(client.submit$({ add: 1 }));
    const calls = follow(client.query$('total'));
    // End the turn, which sends the batched calls to the proposer.
    cluster.scheduler.step();
    const unsent = follow(client.submit$({ add: 1 }));
    cluster.stop('a');
    expect(submitted.error).toBeInstanceOf(UnknownOutcomeError);
    expect(calls.error).toMatchObject({ code: 'STOPPED' });
    expect(unsent.error).toMatchObject({ code: 'STOPPED', message: expect.stringContaining('before anything was sent') });
    for (const late of [follow(client.submit$({ add: 1 })), follow(client.query$('total'))])
      expect(late.error).toBeInstanceOf(StoppedError);
  });

  test('rejects the retry of an unknown outcome with StoppedError', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const submitted = follow(cluster.node('a').of(counters).submit$({ add: 1 }));
    cluster.scheduler.step();
    cluster.stop('a');
    await expect((submitted.error as UnknownOutcomeError).retry()).rejects.toBeInstanceOf(StoppedError);
  });

  test('rejects promise-based calls as it does observable ones', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const submitted = cluster.node('a').of(counters).submit({ add: 1 });
    const calls = cluster.node('a').of(counters).query('total');
    cluster.scheduler.step();
    cluster.stop('a');
    await expect(submitted).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    await expect(calls).rejects.toMatchObject({ code: 'STOPPED' });
    await expect(cluster.node('a').of(counters).submit({ add: 1 })).rejects.toMatchObject({ code: 'NOT_RUNNING' });
  });

  test('recovers from its storage after a restart', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    follow(cluster.node('a').of(counters).submit$({ add: 5 }));
    cluster.run(500);
    cluster.stop('a', 'b', 'c');
    for (const self of ['a', 'b']) cluster.start(self);
    cluster.run(3000);
    const read = follow(cluster.node('b').of(counters).query$('total'));
    cluster.run(500);
    expect(read.value).toBe(5);
  });
});

describe('the status stream of a node', () => {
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
    const healthy = group('counters', multiPaxos(settingsFor(9)), counterAt('no node'));
    const cluster = new VirtualCluster({ parts: [healthy], mayFail: true }).startAll();
    const follower = cluster.follower();
    const faulty = group('counters', multiPaxos(settingsFor(9)), counterAt(follower));
    const node = cluster.restart(follower, { parts: [faulty] });
    cluster.run(2000);
    const failures: Error[] = [];
    node.failure$.subscribe((error) => failures.push(error));
    const doomed = follow(node.of(faulty).submit$({ explode: follower }));
    const behind = follow(node.of(faulty).submit$({ add: 1 }));
    // The follower executes before the others, and learns of their outcome when it asks again.
    cluster.run(1000);
    expect(failures).toHaveLength(1);
    expect(failures[0]?.message).toMatch(
      /^the state machine threw at slot \d+, command 0 of its batch \(13 bytes\): Error: this replica cannot\. Other replicas executed this command/,
    );
    expect(follow(node.failure$).value).toBe(failures[0]);
    expect(node.status().state).toBe('failed');
    // The other replicas execute the command, so each call has either a result or an unknown outcome. None stays pending.
    for (const call of [doomed, behind]) expect(call.value !== undefined || call.error instanceof UnknownOutcomeError).toBe(true);
    expect(follow(node.of(faulty).query$('total')).error).toMatchObject({ code: 'NOT_RUNNING' });
    const others = follow(cluster.node(cluster.leader()).of(healthy).submit$({ add: 2 }));
    cluster.run(200);
    expect(others.value).toBeGreaterThanOrEqual(2);
  });

  test('acknowledges nothing after a failed append', () => {
    let broken = false;
    const memory = new MemoryStorage();
    const { node, client, cluster, calls } = recorded(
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
    expect(calls).toEqual(['open', 'start', 'stop', 'close']);
  });

  test('does not start again', () => {
    const { node } = recorded({ open: () => throwError(() => new Error('damaged')) });
    follow(node.start$());
    expect(follow(node.start$()).error).toMatchObject({ code: 'STARTED_BEFORE' });
  });
});
