import {
  colocated,
  counts,
  createNode,
  group,
  type MemberChanges,
  MemoryNetwork,
  majority,
  memoryStorage,
  multiPaxos,
  type Node,
  type NodeEvent,
  type NodeIdentity,
  type Part,
  type Quorums,
  quorums,
  SynodError,
  silentLogger,
  tracing,
  weighted,
} from '@synod/core';
import { TRANSPORT, type Transport } from '@synod/core/transport';
import { EMPTY, NEVER, throwError, VirtualTimeScheduler } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { fetchTopology$ } from '../../../../packages/core/src/cluster/directory/fetch-initial-topology.js';
import { MemoryTransport } from '../../../../packages/core/src/transport/memory-transport.js';
import { counter, counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { constantPart, part } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** The configuration of a node. */
interface Program {
  readonly cluster?: string[];
  readonly join?: string[];
  readonly name?: string;
  /** The network address of the node; by default its name. */
  readonly at?: string;
  readonly rule?: Quorums;
}

/** A cluster whose nodes may join by an address. */
class Growing extends VirtualCluster {
  readonly events: NodeEvent[] = [];
  readonly #groups = new Map<string, typeof counters>();

  constructor(private readonly protocol = multiPaxos()) {
    super();
  }

  /** Creates a node with the data of its previous run. The caller starts it. */
  configure(self: string, { cluster = ['a', 'b', 'c'], join, name, at, rule = majority }: Program, ...more: Part[]): Node {
    const handle = group('counters', this.protocol, counter, quorums(rule));
    this.#groups.set(self, handle);
    const parts = [handle, constantPart(TRANSPORT, new MemoryTransport(self, this.memoryNetwork, this.scheduler, at)), ...more];
    const node = this.create(self, {
      parts,
      ...(name !== undefined && { name }),
      ...(join === undefined ? { cluster: colocated(cluster) } : { join }),
    });
    node.events$.subscribe((event) => this.events.push(event));
    return node;
  }

  client(id: string) {
    return this.node(id).of(this.#groups.get(id) ?? counters);
  }

  change(at: string, changes: MemberChanges): void {
    const done = follow(this.client(at).changeMembers$(changes));
    for (let i = 0; i < 60 && !done.completed && done.error === undefined; i++) this.run(500);
    expect(done).toMatchObject({ completed: true });
  }

  submit(at: string, add: number): unknown {
    const done = follow(this.client(at).submit$({ add }));
    this.run(3000);
    return done.error ?? done.value;
  }
}

const three = (cluster = new Growing()): Growing => {
  for (const self of ['a', 'b', 'c']) follow(cluster.configure(self, {}).start$());
  cluster.run(3000);
  return cluster;
};

describe('a cluster of three', () => {
  test('reconnects to a member that was down while all other members were replaced', () => {
    const cluster = three();
    expect(cluster.submit('a', 1)).toBe(1);
    cluster.stop('c');
    for (const [comes, leaves] of [
      ['d', 'a'],
      ['e', 'b'],
    ] as const) {
      follow(cluster.configure(comes, { join: [leaves] }).start$());
      cluster.run(3000);
      cluster.change(comes, { add: [comes] });
      cluster.change(comes, { remove: [leaves] });
      cluster.stop(leaves);
    }
    expect(cluster.submit('d', 2)).toBe(3);
    cluster.run(60_000);
    follow(cluster.configure('c', {}).start$());
    // Within this time, the others probe it again.
    cluster.run(30_000);
    const { applied } = cluster.node('d').status().groups.counters as { applied: number };
    expect(cluster.node('c').status().groups.counters).toMatchObject({ members: ['c', 'd', 'e'], admitted: true, applied });
  });

  test('adds a node that knows one address, removes a founder, and restarts with the stored members', () => {
    const cluster = three();
    expect(cluster.submit('a', 1)).toBe(1);
    const joining = follow(cluster.configure('d', { join: ['b'] }).start$());
    cluster.run(3000);
    expect(joining).toEqual({ completed: true });
    cluster.change('d', { add: ['d'], remove: ['c'] });
    cluster.stop('c');
    cluster.run(2000);
    expect(cluster.submit('d', 2)).toBe(3);
    expect(cluster.events).toContainEqual(
      expect.objectContaining({ event: 'members changed', members: ['a', 'b', 'd'], left: ['c'], settled: true }),
    );
    expect(cluster.events.filter(({ reason }) => reason === 'unknown node')).toEqual([]);

    cluster.stop('a', 'b', 'd');
    expect(cluster.log.filter((line) => !line.startsWith('group counters'))).toEqual([]);
    const started = [
      cluster.configure('a', { cluster: ['a', 'b', 'd'] }),
      cluster.configure('b', { cluster: ['b', 'x'] }),
      cluster.configure('d', { join: ['nobody'] }),
    ].map((node) => follow(node.start$()));
    cluster.run(3000);
    expect(started).toEqual(started.map(() => ({ completed: true })));
    expect(cluster.submit('b', 4)).toBe(7);
    expect(cluster.log.filter((line) => line.includes('uses the initial members stored in its data'))).toEqual([
      expect.stringMatching(/^node b uses the initial members stored in its data, a, b, c, and ignores "cluster", which lists b, x/),
    ]);
  });

  test('serves the clients of a former or future member, which sends nothing else', () => {
    const cluster = three();
    follow(cluster.configure('d', { join: ['b'] }).start$());
    cluster.run(3000);
    cluster.change('a', { remove: ['c'] });
    cluster.run(20_000);
    for (const self of ['c', 'd']) {
      expect(cluster.node(self).status().groups.counters).not.toHaveProperty('obstacle');
      expect(cluster.submit(self, 1)).toBeGreaterThan(0);
    }
    expect(cluster.events.filter(({ event }) => event === 'unavailable')).toEqual([]);
  });

  test('keeps changed quorums, regardless of the configuration', () => {
    // Confirmation needs a majority, whatever the quorums are.
    const cluster = three(new Growing(multiPaxos({ confirm: false })));
    expect(cluster.submit('a', 1)).toBe(1);
    cluster.change('a', { quorums: counts({ phase1: 3, phase2: 1 }) });
    cluster.stop('a', 'b', 'c');
    follow(cluster.configure('a', { rule: counts({ phase1: 3, phase2: 1 }) }).start$());
    follow(cluster.configure('b', { rule: weighted({ weights: { a: 1, b: 1, c: 3 } }) }).start$());
    follow(cluster.configure('c', {}).start$());
    cluster.run(3000);
    expect(cluster.submit('b', 2)).toBe(3);
    // A joining node also receives the initial configuration of the group.
    follow(cluster.configure('d', { join: ['b'], rule: counts({ phase1: 4, phase2: 1 }) }).start$());
    cluster.run(3000);
    cluster.change('d', { add: ['d'], quorums: counts({ phase1: 4, phase2: 1 }), force: true });
    const [leader] = ['a', 'b', 'c', 'd'].filter((id) => cluster.node(id).status().groups.counters?.phase === 'active') as [string];
    cluster.stop(...['a', 'b', 'c', 'd'].filter((id) => id !== leader));
    expect(cluster.submit(leader, 4)).toBe(7);
  });

  test('does not report a new machine as removed, though it has the name of one that left', () => {
    const cluster = three();
    cluster.change('a', { remove: ['c'] });
    cluster.stop('c');
    cluster.storages.delete('c');
    const seen: NodeEvent[] = [];
    const again = cluster.configure('c', { join: ['b'] });
    again.events$.subscribe((event) => event.event === 'members changed' && seen.push(event));
    follow(again.start$());
    cluster.run(3000);
    cluster.submit('a', 1);
    expect(seen).toEqual([]);
    expect(again.status().groups.counters).toMatchObject({ members: ['a', 'b'], noVoteDiagnosis: { code: 'NOT_YET_MEMBER' } });
  });

  test('keeps serving while all of its machines move, one at a time', () => {
    const cluster = three();
    expect(cluster.submit('a', 1)).toBe(1);
    for (const self of ['a', 'b', 'c']) {
      cluster.stop(self);
      cluster.run(1000);
      follow(cluster.configure(self, { at: `${self}-2` }).start$());
      cluster.run(5000);
    }
    for (const self of ['a', 'b', 'c']) expect(cluster.submit(self, 1)).toBeGreaterThan(1);
    // Two nodes move at once. They still know the address of the third.
    cluster.stop('a', 'b');
    for (const self of ['a', 'b']) follow(cluster.configure(self, { at: `${self}-3` }).start$());
    cluster.run(5000);
    expect(cluster.submit('a', 1)).toBe(5);
    expect(cluster.submit('c', 1)).toBe(6);
  });

  test('finds a node that lost its data, including its count of moves', () => {
    const cluster = three();
    for (const at of ['b-2', 'b-3']) {
      cluster.stop('b');
      follow(cluster.configure('b', { at }).start$());
      cluster.run(3000);
    }
    cluster.stop('b');
    cluster.storages.delete('b');
    follow(cluster.configure('b', { at: 'b-4' }).start$());
    cluster.run(3000);
    cluster.change('a', { replace: ['b'] });
    // From now on c knows the address of b only from its stored data.
    cluster.stop('a', 'c');
    follow(cluster.configure('c', {}).start$());
    cluster.run(5000);
    expect(cluster.submit('c', 1)).toBe(1);
  });

  test('re-adds its founder, which lost its data and would form a cluster by itself', () => {
    const cluster = new Growing();
    follow(cluster.configure('a', { cluster: ['a'] }).start$());
    cluster.run(3000);
    expect(cluster.submit('a', 1)).toBe(1);
    for (const self of ['b', 'c']) follow(cluster.configure(self, { join: ['a'] }).start$());
    cluster.run(3000);
    cluster.change('a', { add: ['b', 'c'], force: true });
    cluster.stop('a');
    cluster.storages.delete('a');
    cluster.run(3000);
    expect(cluster.submit('b', 1)).toBe(2);

    follow(cluster.configure('a', { join: ['b'] }).start$());
    cluster.run(3000);
    expect(cluster.submit('a', 1)).toBe(3);
    cluster.change('b', { replace: ['a'] });
    cluster.stop('c');
    cluster.run(3000);
    expect(cluster.submit('a', 1)).toBe(4);
  });

  test('sends almost no addresses while no node moves', () => {
    const cluster = new Growing();
    let seen = 0;
    for (const self of ['a', 'b', 'c']) {
      const node = cluster.configure(self, {}, tracing('messages'));
      node.trace$.subscribe(({ event, group, to }) => {
        if (event === 'send' && group === '@nodes' && (to as { node: string }).node !== self) seen++;
      });
      follow(node.start$());
    }
    cluster.run(10_000);
    expect(seen).toBeLessThan(50);
    seen = 0;
    cluster.run(600_000);
    expect(seen / 600).toBeLessThan(0.5);
  });
});

describe('a node that joins', () => {
  test('reports at once that no node answers, keeps retrying, and joins once the cluster is up', () => {
    const cluster = new Growing();
    const joining = follow(cluster.configure('d', { join: ['a', 'b'] }).start$());
    cluster.run(5000);
    expect(cluster.log).toEqual([
      expect.stringContaining('cannot identify the node at a'),
      expect.stringContaining('the node at b'),
      expect.stringContaining('no cluster yet'),
    ]);
    expect(cluster.node('d').status()).toMatchObject({ state: 'starting', groups: {} });
    expect(() => cluster.client('d')).toThrow(/does not know its cluster yet/);
    for (const self of ['a', 'b', 'c']) follow(cluster.configure(self, {}).start$());
    cluster.run(5000);
    expect(joining.completed).toBe(true);
    cluster.change('a', { add: ['d'] });
    expect(cluster.submit('d', 1)).toBe(1);
  });

  test('does not mistake a cluster without a quorum for a new one', () => {
    const cluster = three();
    cluster.stop('a', 'c');
    follow(cluster.configure('d', { join: ['b'] }).start$());
    cluster.run(5000);
    const { isNew, obstacleDiagnosis, noVoteDiagnosis } = cluster.node('d').status().groups.counters ?? { roles: [] };
    expect([isNew, noVoteDiagnosis]).toEqual([undefined, { code: 'NOT_YET_MEMBER' }]);
    expect(obstacleDiagnosis?.code).not.toBe('AWAITING_BOOTSTRAP');
  });

  test('times out after half a minute, and reports its attempts', () => {
    const cluster = new Growing();
    const joining = follow(cluster.configure('d', { join: ['a', 'd'] }).start$());
    cluster.run(40_000);
    expect(joining.error).toMatchObject({
      code: 'CANNOT_JOIN',
      message: expect.stringMatching(
        /within 30 s: set "join" to the address .* Attempts: cannot identify the node at a: .*; d is this node's own address$/,
      ),
    });
    expect(cluster.node('d').status().state).toBe('failed');
  });

  test('reports that the cluster may have another name', () => {
    const cluster = three();
    const joining = follow(cluster.configure('d', { join: ['a'], name: 'shop' }).start$());
    cluster.run(40_000);
    expect(joining.error).toMatchObject({
      code: 'CANNOT_JOIN',
      message: expect.stringContaining('Check that the cluster is named "shop"'),
    });
  });

  test('can be stopped while it waits for a reply', () => {
    const cluster = new Growing();
    const joining = follow(cluster.configure('d', { join: ['a'] }).start$());
    cluster.run(2000);
    const stopping = follow(cluster.node('d').stop$());
    expect([joining, stopping]).toEqual([{ completed: true }, { completed: true }]);
    const { length } = cluster.log;
    cluster.run(40_000);
    expect(cluster.log).toHaveLength(length);
  });

  test('is refused with an invalid node address, and together with "cluster"', () => {
    const cluster = new Growing();
    const bad = follow(cluster.configure('d', { join: ['tcp://10.0.0.1:7101'] }).start$());
    cluster.run(10);
    expect(bad.error).toMatchObject({ code: 'BAD_ADDRESS', message: expect.stringMatching(/^join: "tcp:.* is not a node address/) });
    const both = { self: 'd', join: ['a'], cluster: colocated(['a']) };
    expect(() => createNode(both, counters)).toThrow(/both "cluster" and "join" are given/);
    expect(() => createNode({ self: 'd', join: [] }, counters)).toThrow(/"join" is \[\]\. Pass an array with at least one member address/);
  });

  test('needs a transport that can identify the node at an address', () => {
    const { inbound$, status$, capabilities, ...rest } = new MemoryTransport('d', new MemoryNetwork());
    const fixed = part(({ bind }) => {
      bind(TRANSPORT).toConstantValue({ inbound$, status$, capabilities, ...rest } as never);
    });
    expect(() => createNode({ self: 'd', join: ['a'] }, fixed, memoryStorage(), counters)).toThrow(/has a fixed set of peers/);
  });
});

describe('a client that joins', () => {
  /** A client that has only the address of b. */
  const client = (cluster: Growing, self: string, join = ['b']): Node => cluster.create(self, { join, isClient: true, parts: [counters] });

  test('gets the members from one of them, and keeps working after that one has left', () => {
    const cluster = three();
    follow(cluster.configure('d', { join: ['a'] }).start$());
    cluster.run(3000);
    cluster.change('a', { add: ['d'], remove: ['c'] });
    const shop = client(cluster, 'shop');
    expect(follow(shop.start$())).toEqual({ completed: false });
    cluster.run(3000);
    expect(shop.status()).toMatchObject({ state: 'running', groups: { counters: { roles: ['proposer'], members: ['a', 'b', 'd'] } } });
    expect(cluster.submit('shop', 1)).toBe(1);
    cluster.change('shop', { remove: ['b'] });
    cluster.stop('b', 'c');
    expect(cluster.submit('shop', 2)).toBe(3);
    expect(cluster.log.filter((line) => !line.startsWith('group counters'))).toEqual([]);
  });

  test('keeps using its configured address if it cannot reach the advertised ones', () => {
    /** Simulates a client behind a gateway that reaches only b. */
    class Outside extends MemoryTransport {
      override identify(at: string) {
        return super.identify(at === 'gate' ? 'b' : at);
      }
      override reach(node: string, at: string) {
        super.reach(node, at === 'gate' ? 'b' : 'nowhere');
      }
    }
    const cluster = three();
    const transport = constantPart(TRANSPORT, new Outside('shop', cluster.memoryNetwork, cluster.scheduler));
    cluster.start('shop', { join: ['gate'], isClient: true, parts: [counters, transport] });
    cluster.run(3000);
    expect(cluster.submit('shop', 1)).toBe(1);
    cluster.run(60_000);
    expect(cluster.submit('shop', 1)).toBe(2);
  });

  test('fails if no node answers, or if the cluster has a node of its name', () => {
    const cluster = three();
    const lost = follow(client(cluster, 'shop', ['x']).start$());
    cluster.stop('c');
    const namesake = follow(client(cluster, 'c').start$());
    cluster.run(40_000);
    expect(lost.error).toMatchObject({ code: 'CANNOT_JOIN', message: expect.stringContaining('cannot identify the node at x') });
    expect(namesake.error).toMatchObject({ code: 'CANNOT_JOIN', message: expect.stringContaining('has a node of that name') });
  });

  test('cannot become a member, and reports why', () => {
    const cluster = three();
    const shop = client(cluster, 'shop');
    follow(shop.start$());
    cluster.run(3000);
    const changing = follow(shop.members.change$({ add: ['shop'] }));
    expect(changing.error).toMatchObject({ code: 'BAD_CHANGE', message: expect.stringContaining('start it with a storage') });
  });
});

test('a node whose join request gets no answer soon reports that it is waiting', () => {
  const scheduler = new VirtualTimeScheduler();
  const seen: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void seen.push(`${scheduler.now()} ms: ${message}`) };
  const transport = { start: () => EMPTY, status$: NEVER, identify: () => NEVER } as unknown as Transport;
  const identity = { self: 'd', cluster: 'shop', join: ['10.0.0.1:7101'] } as unknown as NodeIdentity;
  const asking = fetchTopology$({ identity, transport, scheduler, logger }).subscribe();
  scheduler.maxFrames = 10_000;
  scheduler.flush();
  asking.unsubscribe();
  expect(seen).toEqual(['2000 ms: node d is trying to join through 10.0.0.1:7101, and has no response yet']);
});

test.each([
  ['is refused at a connection limit keeps trying', () => true, []],
  ['is refused at a connection limit outlasts a restart of the member', (now: number) => now < 60_000 || now > 80_000, []],
  ['was refused at a connection limit fails once the member is gone', (now: number) => now < 60_000, ['CANNOT_JOIN']],
  ['gets no answer fails', () => false, ['CANNOT_JOIN']],
])('after the join timeout, a client that %s', (_, isRefusedAt, expected) => {
  const scheduler = new VirtualTimeScheduler(undefined, 100_000);
  const diagnosis = () => (isRefusedAt(scheduler.now()) ? ({ code: 'TOO_MANY_CLIENTS' } as const) : undefined);
  const identify = () => throwError(() => new SynodError('NOBODY_ANSWERS', 'refused', { diagnosis: diagnosis() }));
  const transport = { start: () => EMPTY, status$: NEVER, identify } as unknown as Transport;
  const identity = { self: 'web', cluster: 'shop', join: ['10.0.0.1:7101'] } as unknown as NodeIdentity;
  const codes: string[] = [];
  const asking = fetchTopology$({ identity, transport, scheduler, logger: silentLogger }).subscribe({
    error: ({ code }) => codes.push(code),
  });
  scheduler.flush();
  asking.unsubscribe();
  expect(codes).toEqual(expected);
});
