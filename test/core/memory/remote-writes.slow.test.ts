import {
  colocated,
  decorate,
  group,
  type LogClient,
  MEMORY,
  MemoryFullError,
  multiPaxos,
  type Part,
  replicated,
  state,
  topology,
} from '@synod/core';
import { calm } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { tap } from 'rxjs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { metadataWire } from '../../../packages/core/src/cluster/messages/node-metadata.js';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { follow } from '../../support/follow.js';
import { constantPart } from '../../support/part.js';
import { VirtualCluster, type VirtualClusterOptions } from '../../support/virtual-cluster.js';

const MIB = 2 ** 20;
const CLEAR = 'clear';
const SERVERS = ['a', 'b', 'c'];

/** Counts the characters of its commands, as if it stored them. */
const machine = () =>
  state({
    initial: { bytes: 0 },
    apply: (value, command: string) => (value.bytes = command === CLEAR ? 0 : value.bytes + command.length),
    read: (value, _query: 'bytes') => value.bytes,
    removes: (command) => command === CLEAR,
  });

const PROTOCOLS = {
  'Multi-Paxos': () => group('data', multiPaxos(), machine()),
  'Fast Paxos': () => group('data', fastPaxos(), machine()),
  EPaxos: () => group('data', epaxos(machine(), undefined, { confirm: false })),
  'Speculative Paxos': () => group('data', speculativePaxos(machine(), { confirm: false })),
};

const setUp = (create: () => Part = PROTOCOLS['Multi-Paxos'], options: VirtualClusterOptions = { network: calm }) => {
  const data = create() as ReturnType<(typeof PROTOCOLS)['Multi-Paxos']>;
  const full = new Set<string>();
  const parts = (id: string) => [data, constantPart(MEMORY, { isShort: () => full.has(id) })];
  const cluster = new VirtualCluster({ ...options, parts }).startAll();
  const client = (id: string): LogClient<string, number, 'bytes', number> => cluster.node(id).of(data);
  return {
    cluster,
    full,
    client,
    fill: (nodes = SERVERS) => {
      for (const node of nodes) full.add(node);
    },
    write: (id: string, command = 'abc') => cluster.outcome(client(id).submit$(command)),
    read: (id: string) => cluster.outcome(client(id).query$('bytes')),
  };
};

describe.each(Object.entries(PROTOCOLS))('with %s', (_name, create) => {
  test("a client's writes are refused while the replicas are full, but its reads and deletions work", () => {
    const { cluster, full, fill, write, read } = setUp(create);
    cluster.start('web');
    expect([write('web'), write('web')]).toEqual([3, 6]);
    fill();
    write('a');
    cluster.run(1100);
    expect(write('web')).toMatchObject({ code: 'OVERLOADED', message: expect.stringMatching(/^nodes? a.* "removes"/) });
    cluster.run(8000);
    expect([write('web'), read('web'), write('web', CLEAR)]).toEqual([expect.any(MemoryFullError), 6, 0]);
    full.clear();
    cluster.run(600);
    expect(write('web')).toBe(3);
    expect(cluster.log.filter((line) => !line.startsWith('group data '))).toEqual([]);
  });

  test.each(SERVERS)('a full %s alone refuses only its own callers', (node) => {
    const { cluster, fill, write } = setUp(create);
    cluster.start('web');
    fill([node]);
    expect([write('web'), write(node)]).toEqual([3, expect.any(MemoryFullError)]);
    cluster.run(10_000);
    expect(write('web')).toBe(6);
  });

  test('a client is refused while one replica is full and another is full or silent', () => {
    const { cluster, full, fill, write } = setUp(create);
    cluster.start('web');
    fill();
    expect(write('web')).toBeInstanceOf(MemoryFullError);
    full.delete('a');
    cluster.run(600);
    expect(write('web')).toMatchObject({ message: expect.stringMatching(/^nodes b, c are/) });
    full.delete('b');
    cluster.run(600);
    expect(write('web')).toBe(3);
    cluster.crash('b').run(4000);
    expect(write('web')).toMatchObject({ message: expect.stringMatching(/^node c is/) });
    cluster.start('b');
    cluster.run(2000);
    expect(write('web')).toBe(6);
  });

  test('a new or restarted client knows before its first write, and still opens its session', () => {
    const { cluster, client, fill, write, read } = setUp(create);
    write('a');
    fill();
    cluster.start('web');
    expect(write('web')).toBeInstanceOf(MemoryFullError);
    cluster.restart('web');
    expect([write('web'), read('a')]).toEqual([expect.any(MemoryFullError), 3]);
    cluster.start('script');
    const calls = ['abc', CLEAR, 'abc'].map((command) => follow(client('script').submit$(command)));
    cluster.run(2000);
    expect(calls.map(({ error, value }) => error ?? value)).toEqual([expect.any(MemoryFullError), 0, expect.any(MemoryFullError)]);
    expect(read('a')).toBe(0);
  });

  test('clients with more queued commands than the replicas have room for send only a few more', () => {
    const { cluster, client, fill, read } = setUp(create);
    const command = 'x'.repeat(100_000);
    const calls = ['web1', 'web2'].flatMap((id) => {
      cluster.start(id);
      return Array.from({ length: 150 }, () => follow(client(id).submit$(command)));
    });
    cluster.runUntil(() => calls.some(({ completed }) => completed), 10_000, 0.1);
    fill();
    cluster.run(5000);
    const done = calls.filter(({ completed }) => completed).length;
    expect(calls.filter(({ error }) => error instanceof MemoryFullError)).toHaveLength(calls.length - done);
    expect(read('a')).toBe(done * command.length);
    expect(done * command.length).toBeLessThan(10 * MIB);
  });
});

test.each(['EPaxos', 'Speculative Paxos'] as const)('with %s, a client sends all of a large queue while there is room', (name) => {
  const { cluster, client, read } = setUp(PROTOCOLS[name]);
  cluster.start('web');
  const calls = Array.from({ length: 60 }, () => follow(client('web').submit$('x'.repeat(100_000))));
  cluster.runUntil(() => calls.every(({ completed }) => completed), 5000);
  expect(read('a')).toBe(6_000_000);
});

test.each(SERVERS)('with EPaxos, large commands that were forwarded to a crashed %s do not block later writes', (crashed) => {
  const { cluster, client, write } = setUp(PROTOCOLS.EPaxos);
  cluster.start('web');
  write('web');
  cluster.crash(crashed);
  for (let i = 0; i < 30; i++) follow(client('web').submit$('x'.repeat(100_000), { deadline: 60_000 }));
  cluster.run(2000);
  expect(write('web')).toEqual(expect.any(Number));
});

test('a client that joins by address knows before its first write', () => {
  const { cluster, fill, write } = setUp(undefined, {});
  fill();
  const web = cluster.start('web', { join: ['b'], isClient: true });
  cluster.runUntil(() => web.status().state === 'running', 1000, 0.01);
  expect(write('web')).toBeInstanceOf(MemoryFullError);
});

test('of five replicas, three with room suffice, and a full one that misses the polls counts as neither full nor having room', () => {
  const { cluster, fill, write } = setUp(undefined, { topology: colocated(['a', 'b', 'c', 'd', 'e']) });
  cluster.start('web');
  fill(['d', 'e']);
  cluster.run(4000);
  expect(write('web')).toBe(3);
  fill(['c']);
  cluster.crash('d', 'e').run(8000);
  expect(write('web')).toMatchObject({ message: expect.stringContaining('node c is almost out of memory') });
});

test.each<[string, Record<string, string[]>]>([
  ['one replica', { a: ['*'] }],
  ['two replicas', { a: ['*'], b: ['*'] }],
  ['two replicas and a witness', { a: ['*'], b: ['*'], witness: ['acceptor'] }],
])('with %s, one full replica refuses clients', (_name, roles) => {
  const { cluster, fill, write } = setUp(undefined, { topology: topology(roles) });
  cluster.start('web');
  fill(['a']);
  cluster.run(4000);
  expect(write('web')).toMatchObject({ message: expect.stringContaining('node a is almost out of memory') });
});

test('clients write again when the only full replica has stopped responding', () => {
  const { cluster, fill, write } = setUp(undefined, { topology: topology({ a: ['*'], b: ['*'], witness: ['acceptor'] }) });
  cluster.start('web');
  fill(['b']);
  cluster.run(4000);
  expect([write('web'), write('a')]).toEqual([expect.any(MemoryFullError), 3]);
  cluster.crash('b').run(4000);
  expect(write('web')).toBe(6);
});

test('nodes poll only while a node is full, and then count a replica as having room until it misses these polls', () => {
  const { cluster, full, fill, write } = setUp(undefined, {});
  const requests = vi.spyOn(metadataWire.metadataRequest, 'write');
  onTestFinished(() => requests.mockRestore());
  cluster.start('web');
  cluster.run(2000).crash('c').run(10_000);
  expect([write('web'), requests.mock.calls.length]).toEqual([3, 0]);
  for (const total of [6, 9]) {
    fill(['b']);
    cluster.run(2000);
    expect(write('web')).toBe(total);
    cluster.run(3000);
    expect(write('web')).toBeInstanceOf(MemoryFullError);
    full.clear();
    cluster.run(2000);
    requests.mockClear();
    cluster.run(5000);
    expect(requests).not.toHaveBeenCalled();
  }
});

test('a decorator can log a command without the configuration of its group', () => {
  const lines: string[] = [];
  const logging = decorate(
    'proposer',
    (actor) => (mailbox$, context) => actor(mailbox$.pipe(tap(({ message }) => lines.push(JSON.stringify(message)))), context),
  );
  setUp(() => group('data', multiPaxos(), machine(), logging)).write('a');
  expect(lines.find((line) => line.includes('"submit"'))?.length).toBeLessThan(300);
});

test('a member with only the proposer role is refused by full replicas, but not by a read replica or a witness', () => {
  const roles = topology({ a: ['*'], b: ['*'], witness: ['acceptor'], reader: ['learner'], gate: ['proposer'] });
  const { cluster, fill, write } = setUp(undefined, { topology: roles });
  cluster.start('web');
  fill(['reader', 'witness']);
  cluster.run(2000);
  expect([write('gate'), write('web')]).toEqual([3, 6]);
  fill(['a', 'b']);
  cluster.run(2000);
  expect([write('gate'), write('web')]).toEqual([expect.any(MemoryFullError), expect.any(MemoryFullError)]);
});

test('if no replica votes, the other replicas count', () => {
  const roles = topology({ a: ['leader', 'acceptor'], b: ['learner'], gate: ['proposer'] });
  const { cluster, fill, write } = setUp(undefined, { topology: roles });
  fill(['b']);
  cluster.start('web');
  cluster.run(2000);
  expect([write('gate'), write('web')]).toEqual([expect.any(MemoryFullError), expect.any(MemoryFullError)]);
});

test('the current roles decide which reports count, and which members have a replica', () => {
  const { cluster, client, fill, write } = setUp(undefined, {});
  cluster.start('web');
  const change = (roles: Record<string, ('proposer' | 'learner')[]>) => {
    expect(cluster.outcome(client('a').changeMembers$({ roles }))).not.toBeInstanceOf(Error);
    cluster.run(5000);
  };
  change({ b: ['proposer'], c: ['learner'] });
  fill(['c']);
  cluster.run(2000);
  expect([write('web'), write('b')]).toEqual([3, 6]);
  fill(['a']);
  cluster.run(2000);
  expect([write('web'), write('b')]).toEqual([expect.any(MemoryFullError), expect.any(MemoryFullError)]);
});

describe('the option removes', () => {
  const commands = { add: (items: string[], item: string) => items.push(item), drop: (items: string[]) => items.pop() };
  const first = replicated({ initial: ['x', 'y'], commands, removes: ['drop'] });

  const acceptedWhileFull = (value: Part & Pick<typeof first, 'group'>, names: readonly string[]) => {
    const { cluster, fill } = setUp(() => value);
    fill();
    const log = cluster.node('a').of(value.group);
    return names.filter((name) => !(cluster.outcome(log.submit$([name])) instanceof Error));
  };

  test('lets a full replicated value accept only the listed commands', () => {
    expect(acceptedWhileFull(first, ['add', 'drop'])).toEqual(['drop']);
  });

  test('is inherited by the next version, which may replace it', () => {
    const clear = (items: string[]) => void items.splice(0);
    expect(acceptedWhileFull(first.next({ commands: { clear } }), ['add', 'drop', 'clear'])).toEqual(['drop']);
    expect(acceptedWhileFull(first.next({ commands: { clear }, removes: ['clear'] }), ['add', 'drop', 'clear'])).toEqual(['clear']);
    expect(acceptedWhileFull(first.next({ remove: ['drop'] }), ['add'])).toEqual([]);
  });

  test('is validated', () => {
    const refusal = (text: string) => expect.objectContaining({ code: 'BAD_STATE_MACHINE', message: expect.stringContaining(text) });
    // @ts-expect-error The compiler checks the names too.
    expect(() => replicated({ initial: ['x'], commands, removes: ['dorp'] })).toThrow(refusal('"dorp", which is not a command'));
    expect(() => first.next({ removes: 'drop' as never })).toThrow(refusal('removes is not an array'));
    expect(() => state({ initial: {}, apply: () => {}, read: () => {}, removes: ['drop'] as never })).toThrow(refusal('not a function'));
  });
});
