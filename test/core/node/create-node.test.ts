import {
  ConfigurationError,
  colocated,
  createNode,
  decorate,
  group,
  logger,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type Part,
  type Quorums,
  quorums,
  silentLogger,
  state,
  stateMachine,
  type Topology,
  topology,
} from '@synod/core';
import type { ActorDecorator } from '@synod/core/internal';
import { TRANSPORT, type Transport } from '@synod/core/transport';
import { Container, ContainerModule } from 'inversify';
import { EMPTY } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { counterAt, counters } from '../../support/counters.js';
import { follow } from '../../support/follow.js';
import { part } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const counterGroup = (name = 'counters') => group(name, multiPaxos(), counterAt('a'));
const transport = () => memoryTransport(new MemoryNetwork());
const options = { self: 'a', cluster: colocated(['a', 'b', 'c']) };

class Priced {
  readonly apply: () => number;
  readonly query = () => 0;
  readonly snapshot = () => [];
  readonly restore = () => {};

  constructor(price: number) {
    this.apply = () => price;
  }
}

const never: Quorums = (members) => ({ members, isPhase1: () => true, isPhase2: () => false, fingerprint: 'never' });

const refusal = (compose: () => unknown): { code: string; message: string } => {
  try {
    compose();
  } catch (error) {
    expect(error).toBeInstanceOf(ConfigurationError);
    const { code, message } = error as ConfigurationError;
    return { code, message };
  }
  throw new Error('nothing was refused');
};

describe('a deployment is refused', () => {
  test.each<[string, Part[], string, string]>([
    ['without a transport', [memoryStorage(), counters], 'MISSING_PART', 'the node has no transport'],
    ['without a storage', [transport(), counters], 'MISSING_PART', 'the node has no storage'],
    ['without a group', [transport(), memoryStorage()], 'MISSING_PART', 'the node has no group'],
    ['with two transports', [transport(), transport(), memoryStorage(), counters], 'OVERLAPPING_PARTS', 'more than one transport'],
    ['with two storages', [transport(), memoryStorage(), memoryStorage(), counters], 'OVERLAPPING_PARTS', 'more than one storage'],
    [
      'with two groups of one name',
      [transport(), memoryStorage(), counters, counterGroup()],
      'OVERLAPPING_PARTS',
      'two groups are named "counters"',
    ],
    [
      'with two protocols in a group',
      [transport(), memoryStorage(), group('g', multiPaxos(), counterAt('a'), multiPaxos())],
      'OVERLAPPING_PARTS',
      'group g has more than one protocol',
    ],
    [
      'with a group that has no state machine',
      [transport(), memoryStorage(), group('g', multiPaxos() as never)],
      'MISSING_PART',
      'group g has no state machine: add a part such as stateMachine(() => …) or state({ … })',
    ],
    [
      'with a state machine that has parameters, but neither a binding nor decorators',
      [transport(), memoryStorage(), group('g', multiPaxos(), stateMachine(Priced))],
      'MISSING_PART',
      'bind the class with toResolvedValue',
    ],
    [
      'with two state machines in a group',
      [transport(), memoryStorage(), group('g', multiPaxos(), counterAt('a'), counterAt('a'))],
      'OVERLAPPING_PARTS',
      'group g has more than one state machine',
    ],
    [
      'with a group that has no protocol',
      [transport(), memoryStorage(), group('g', counterAt('a') as never)],
      'MISSING_PART',
      'group g has no protocol',
    ],
    [
      'with two loggers',
      [transport(), memoryStorage(), counters, logger(silentLogger), logger(silentLogger)],
      'OVERLAPPING_PARTS',
      'the node has more than one logger. Keep only one',
    ],
    [
      'with quorums that can never be met',
      [transport(), memoryStorage(), group('g', multiPaxos(), counterAt('a'), quorums(never))],
      'BAD_QUORUMS',
      'never: all acceptors together (a, b, c) are not a phase-2 quorum, so nothing could ever be decided',
    ],
  ])('%s', (_, parts, code, message) => {
    expect(refusal(() => createNode(options, ...parts))).toEqual({ code, message: expect.stringContaining(message) });
  });

  test('with a name that is invalid in frames or file names', () => {
    for (const self of ['', 'a/b', 'ä', 'x'.repeat(65), 'a b'])
      expect(refusal(() => createNode({ ...options, self }, transport(), memoryStorage(), counters)).code).toBe('BAD_NODE_ID');
    for (const name of ['', 'a/b', 'ü', 'x'.repeat(65)])
      expect(refusal(() => group(name, multiPaxos(), counterAt('a')))).toMatchObject({ code: 'BAD_GROUP_NAME' });
  });

  test('with an invalid topology or part', () => {
    const compose = (given: object, ...parts: unknown[]) =>
      refusal(() => createNode({ ...options, ...given }, transport(), memoryStorage(), ...(parts as Part[]))).message;
    expect(compose({ cluster: ['a', 'b'] }, counters)).toBe(
      '"cluster" is ["a","b"]; it must be the result of colocated([\'a\', \'b\', \'c\']) or topology({ … })',
    );
    expect(compose({ self: undefined }, counters)).toContain('node id undefined');
    expect(compose({}, counters, undefined)).toBe('part 4 of the node is not a part: found undefined');
    expect(compose({}, group('g', multiPaxos as never, counterAt('a')))).toBe(
      'part 1 of group g is not a part: found the function multiPaxos, which must be called to make one',
    );
    expect(compose({}, counters, [memoryStorage()])).toContain('found an array. Spread it');
    expect(compose({}, counters, Promise.resolve())).toContain('found a Promise; await it first');
    expect(compose({}, counters, new Container())).toContain('found a Container. Pass the ContainerModules');
    expect(compose({}, counters, { id: 1, registry: () => {} })).toContain('found a ContainerModule of Inversify 6 or older');
    expect(compose({}, counters, new ContainerModule((async () => {}) as never))).toContain('part 4 of the node is async');
    expect(refusal(() => memoryTransport(undefined as never)).message).toContain('new MemoryNetwork()');
    expect(refusal(() => state({ initial: 1 } as never)).message).toContain('no function "apply"');
    // Every function has an `apply`.
    expect(refusal(() => state((() => ({})) as never)).message).toContain('no function "apply"');
    expect(refusal(() => stateMachine({ apply: () => 1 } as never)).message).toContain('found object. Pass a function that creates');
    expect(
      compose(
        {},
        group(
          'g',
          multiPaxos(),
          stateMachine(() => ({ apply: () => 1 }) as never),
        ),
      ),
    ).toContain('has no function "snapshot", "restore"');
  });

  test('with an empty topology, a duplicate node, or a node without roles', () => {
    expect(refusal(() => colocated([])).code).toBe('EMPTY_TOPOLOGY');
    // In JavaScript.
    expect(refusal(() => Reflect.apply(colocated, undefined, ['a', 'b'])).message).toContain("colocated(['a', 'b', 'c'])");
    expect(refusal(() => colocated(['a', 'b', 'a']))).toEqual({ code: 'DUPLICATE_NODE', message: expect.stringContaining('"a"') });
    expect(refusal(() => colocated(['a', 'b c'])).code).toBe('BAD_NODE_ID');
    expect(refusal(() => topology({ a: ['leader'], b: [] }))).toEqual({ code: 'NO_ROLES', message: expect.stringContaining('"b"') });
  });

  test('if no node has a required role', () => {
    const whole = { a: ['proposer', 'leader'], b: ['acceptor'], c: ['learner'] };
    for (const [node, role] of [
      ['a', 'leader'],
      ['b', 'acceptor'],
      ['c', 'learner'],
    ] as const) {
      const cluster = topology({ ...whole, [node]: ['proposer'] });
      expect(refusal(() => createNode({ self: 'a', cluster }, transport(), memoryStorage(), counters))).toEqual({
        code: 'MISSING_ROLE',
        message: expect.stringContaining(role),
      });
    }
  });

  test('with an unknown role in the topology or in a decorator', () => {
    const compose = (cluster: Topology, ...parts: Part[]) =>
      refusal(() => createNode({ self: 'a', cluster }, transport(), memoryStorage(), counters, ...parts));
    const misspelt = topology({ a: ['proposer', 'leader', 'learner'], b: ['accepter'] });
    expect(compose(misspelt)).toEqual({
      code: 'UNKNOWN_ROLE',
      message: 'the topology gives node b the role "accepter", which no group has; the roles are proposer, leader, acceptor, learner',
    });
    const same: ActorDecorator = (actor) => actor;
    expect(compose(options.cluster, decorate('learnr', same))).toEqual({
      code: 'UNKNOWN_ROLE',
      message: 'decorate("learnr", …) names a role that no group has; the available roles are proposer, leader, acceptor, learner',
    });
    expect(compose(options.cluster, group('g', multiPaxos(), counterAt('a'), decorate('learnr', same) as never))).toMatchObject({
      code: 'UNKNOWN_ROLE',
      message: expect.stringContaining('that group g does not have'),
    });
    createNode(options, transport(), memoryStorage(), counters, decorate('learner', same));
  });

  test.each<[object, string]>([
    [{ heartbeat: 0 }, 'heartbeat is 0'],
    [{ retry: -1 }, 'retry is -1'],
    [{ retry: Number.NaN }, 'retry is NaN'],
    [{ commandBytes: Number.POSITIVE_INFINITY }, 'commandBytes is Infinity'],
    [{ window: { slots: 0, bytes: 1 } }, 'window.slots is 0'],
    [{ heartbeat: 100, election: { min: 200, max: 400 } }, 'at least three heartbeats, 300 ms'],
    [{ election: { min: 400, max: 300 } }, 'below election.min'],
    [{ logBytes: 100_000_000 }, 'at least four times snapshot.bytes'],
    [{ hartbeat: 50 }, 'there is no option hartbeat; there are heartbeat, election, commitDelay'],
    [{ window: { slots: 8, byts: 9 } }, 'there is no option window.byts; there are window.slots, window.bytes'],
    [{ toString: 1 }, 'there is no option toString'],
    [{ window: 8 }, 'window is 8; it must be an object with any of slots, bytes'],
    [{ election: null }, 'election is null; it must be an object'],
    [{ window: { slots: 1.5 } }, 'window.slots is 1.5; it must be a whole number from 1 to 9007199254740991'],
    [{ queue: { commands: '8' } }, 'queue.commands is "8"; it must be a whole number from 1 to 9007199254740991'],
    [{ sessions: { sessions: {} } }, 'sessions.sessions is an object; it must be a whole number from 1 to 9007199254740991'],
    [{ tail: 0.5 }, 'tail is 0.5; it must be a whole number'],
    [{ batchBytes: 2 ** 60 }, 'batchBytes is 1152921504606847000; it must be a whole number from 1'],
    [{ election: { max: undefined } }, 'election.max is undefined; it must be a number above 0'],
  ])('with the option %o', (given, message) => {
    expect(refusal(() => multiPaxos(given))).toEqual({ code: 'BAD_OPTION', message: expect.stringContaining(message) });
  });

  test('with commands that the transport cannot carry', () => {
    const narrow: Transport = {
      inbound$: EMPTY,
      status$: EMPTY,
      capabilities: { maxFrameBytes: 100_000 },
      start: () => EMPTY,
      send: () => true,
      stop: () => EMPTY,
      unwrap: () => undefined,
    };
    const narrowing = part(({ bind }) => {
      bind(TRANSPORT).toConstantValue(narrow);
    });
    expect(refusal(() => createNode(options, narrowing, memoryStorage(), counters))).toEqual({
      code: 'BAD_OPTION',
      message: expect.stringContaining('the transport carries frames of at most 100000 bytes'),
    });
  });

  test('when a part throws, with its error message', () => {
    const broken = group(
      'broken',
      multiPaxos(),
      stateMachine(() => {
        throw new Error('no memory for a state');
      }),
    );
    expect(refusal(() => createNode(options, transport(), memoryStorage(), broken)).message).toContain('no memory for a state');
  });

  test.each<[string, ActorDecorator, string]>([
    [
      'throws',
      () => {
        throw new Error('no such meter');
      },
      'decorate("learner", …) threw "no such meter", given the learner; it must return an actor',
    ],
    ['returns nothing', (() => {}) as never, 'decorate("learner", …) returned undefined, given the learner; it must return an actor'],
  ])('when a decorator %s, with the name of its role', (_, decorator, message) => {
    const cluster = new VirtualCluster({ parts: [counters] });
    expect(refusal(() => cluster.start('a', { parts: [counters, decorate('learner', decorator)] }))).toEqual({
      code: 'BAD_DECORATOR',
      message,
    });
  });

  test('when a client is asked for a group that the node does not have', () => {
    const node = createNode(options, transport(), memoryStorage(), counters);
    expect(refusal(() => node.of(counterGroup())).message).toContain('pass the same object that startNode was given');
    expect(refusal(() => node.of(counterGroup('others')))).toEqual({
      code: 'UNKNOWN_GROUP',
      message: expect.stringContaining('"others" is not a part of node a'),
    });
  });

  test('when its node name is already in use on the memory network, and the first node keeps running', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const second = createNode(
      { self: 'a', cluster: cluster.topology },
      logger(silentLogger),
      memoryTransport(cluster.memoryNetwork),
      memoryStorage(),
      counters,
    );
    expect(follow(second.start$()).error).toMatchObject({ code: 'DUPLICATE_NODE' });
    const added = follow(cluster.node('a').of(counters).submit$({ add: 1 }));
    cluster.run(100);
    expect(added.value).toBe(1);
  });
});

describe('a topology', () => {
  test('lists the nodes of each role in the given order', () => {
    const placed = topology({ a: ['proposer', 'leader'], b: ['acceptor'], c: ['acceptor', 'learner'] });
    expect(placed.nodes).toEqual(['a', 'b', 'c']);
    expect(placed.playing('acceptor')).toEqual(['b', 'c']);
    expect(placed.plays('a', 'acceptor')).toBe(false);
    expect(placed.plays('stranger', 'leader')).toBe(false);
    expect(colocated(['a', 'b']).playing('anything')).toEqual(['a', 'b']);
  });

  test('with each role on separate nodes serves calls, and its learners stay up to date', () => {
    const cluster = new VirtualCluster({
      topology: topology({
        front: ['proposer', 'leader'],
        spare: ['proposer', 'leader'],
        v1: ['acceptor'],
        v2: ['acceptor'],
        v3: ['acceptor'],
        l1: ['learner'],
        l2: ['learner'],
      }),
      parts: [counters],
    });
    for (const self of cluster.topology.nodes) cluster.start(self);
    cluster.run(2000);
    const results = [1, 2, 3].map((add) =>
      follow(
        cluster
          .node(add === 2 ? 'spare' : 'front')
          .of(counters)
          .submit$({ add }),
      ),
    );
    cluster.run(500);
    expect(results.map(({ value }) => value).sort()).toHaveLength(3);
    expect(Math.max(...results.map(({ value }) => value as number))).toBe(6);
    const read = follow(cluster.node('spare').of(counters).query$('total'));
    cluster.run(500);
    expect(read.value).toBe(6);
    cluster.run(5000);
    for (const learner of ['l1', 'l2']) expect(cluster.node(learner).status().groups.counters?.roles).toEqual(['learner']);
    expect(cluster.node('l1').status().groups.counters?.applied).toBe(cluster.node('l2').status().groups.counters?.applied);
  });
});
