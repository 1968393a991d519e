import { autoJoin, group, MemoryNetwork, multiPaxos, type Part, SCHEDULER, state, swapTransport, topology } from '@synod/core';
import { TRANSPORT } from '@synod/core/transport';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { whyNotReady } from '@synod/operator';
import { speculativePaxos } from '@synod/speculative-paxos';
import { ContainerModule } from 'inversify';
import { describe, expect, test } from 'vitest';
import { MemoryTransport } from '../../../../packages/core/src/transport/memory-transport.js';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { findingsIn } from '../../../support/findings.js';
import { part } from '../../../support/part.js';
import { type StartOptions, VirtualCluster, type VirtualClusterOptions } from '../../../support/virtual-cluster.js';

const MIB = 1024 * 1024;
const FOUNDERS = ['a', 'b', 'c'];
const FIXED_PEERS = { reach: undefined, forget: undefined, identify: undefined, reachedAt: undefined };
/** A node's address is its name, as on NATS. */
const BY_NAME = { reachedAt: undefined };
const NO_BROADCASTS = { broadcast: undefined, hearBroadcasts: undefined };
const framesOf = (maxFrameBytes: number) => ({ capabilities: { maxFrameBytes, clients: true } });
const counter = state({ initial: { total: 0 }, apply: (value) => ++value.total, read: (value) => value.total });

/** Returns the transport parts of a network whose addresses are valid, but lead nowhere, on any other. */
const networkOf = (name: string, overrides: object = {}) => {
  const network = new MemoryNetwork();
  const addressOf = (id: string): string => ('reachedAt' in overrides ? id : `${name}-${id}`);
  return (id: string): Part =>
    part(({ bind }) => {
      bind(TRANSPORT).toDynamicValue((context) => {
        const transport = new MemoryTransport(id, network, context.get(SCHEDULER), addressOf(id));
        if (FOUNDERS.includes(id)) for (const peer of FOUNDERS) transport.reach(peer, addressOf(peer));
        return Object.assign(transport, { kind: name }, overrides, { reachedAt: addressOf(id) });
      });
    });
};

/** Stands for `swapTransport` without a step. */
const AUTOMATIC = -1;

/** Step 4 stands for the new transport without `swapTransport`. */
const setUp = (
  old: object = {},
  next: object = {},
  parts: readonly Part[] = [multiPaxos(), counter],
  options: VirtualClusterOptions = {},
) => {
  const [from, to] = [networkOf('old', old), networkOf('new', next)];
  const counters = group('counters', ...(parts as [ReturnType<typeof multiPaxos>, typeof counter]));
  const cluster = new VirtualCluster(options);
  let total = 0;
  const start = (id: string, step: number, given: StartOptions = {}) => {
    const transport = step === 4 ? to(id) : swapTransport({ from: from(id), to: to(id), ...(step !== AUTOMATIC && { step }) });
    const joining = FOUNDERS.includes(id) ? {} : { join: ['old-a'] };
    cluster.restart(id, { ...joining, parts: [transport, counters, ...(given.isClient ? [] : [autoJoin()])], ...given });
  };
  const reason = (id: string) => whyNotReady(cluster.node(id).status());
  const submit$ = (id: string, text = '') => cluster.node(id).of(counters).submit$(text, { deadline: 20_000 });
  const write = (id: string, text = '') => expect(cluster.outcome(submit$(id, text)), `a write through ${id}`).toBe(++total);
  const roll = (step: number, ids = FOUNDERS) => {
    for (const id of ids) {
      start(id, step);
      cluster.runUntil(() => reason(id) === undefined, 60_000, 100).run(500);
      for (const each of cluster.running) write(each);
    }
  };
  for (const id of FOUNDERS) start(id, 0);
  cluster.run(3_000);
  write('a');
  return { cluster, from, to, counters, start, reason, submit$, write, roll };
};

/** Returns the distinct advice of `synod why` that names a frame size. */
const adviceOf = (cluster: VirtualCluster): string[] => {
  const advice = findingsIn(cluster).map((finding) => finding.advice);
  return [...new Set(advice)].filter((text) => /maxFrameBytes.*\d{6}/.test(text));
};

test('a transport with its own member `swap` runs, and can be swapped', () => {
  const { cluster, roll } = setUp({ swap: () => {} }, { swap: 'blue' });
  expect(cluster.node('a').status().transportSwap).toBeUndefined();
  roll(1);
  expect(cluster.node('a').status().transportSwap?.step).toBe(1);
});

describe.each([
  ['different kinds', {}],
  ['the same kind', { kind: undefined }],
])('between transports of %s', (_, kind) => {
  const ALL = ['d', ...FOUNDERS, 'e'];

  test('every step can be taken and rolled back, with members that joined later', () => {
    const { cluster, roll } = setUp(kind, kind);
    roll(0, ['d', 'e']);
    for (const step of [1, 2, 3, 2, 1, 0]) roll(step, ALL);
    expect(cluster.log.filter((line) => /refused|cannot use/.test(line))).toEqual([]);
  });

  test.each([
    [[1], 0],
    [[1], 2],
    [[1, 2], 4],
  ])('after steps %j, members that joined find each other at step %i by their stored addresses alone', (steps, last) => {
    const { cluster, roll, start, write } = setUp(kind, kind);
    roll(0, ['d', 'e']);
    for (const step of steps) roll(step, ALL);
    cluster.crash(...ALL);
    for (const id of ['c', 'd', 'e']) start(id, last);
    for (const id of ['c', 'd', 'e']) write(id);
  });

  test('without a step, each roll can be taken and rolled back, with members that joined later', () => {
    const { roll } = setUp(kind, kind);
    roll(0, ['d', 'e']);
    for (const step of [AUTOMATIC, 0, AUTOMATIC, 4, AUTOMATIC]) roll(step, ALL);
  });

  test('without a step, a member that was down returns on the old transport, and lost disks are replaced halfway', () => {
    const { cluster, roll, start, write } = setUp(kind, kind);
    start('early', 0, { isClient: true });
    roll(0, ['d', 'e']);
    cluster.crash('c');
    roll(AUTOMATIC, ['a', 'd']);
    roll(0, ['c']);
    for (const id of ['b', 'e']) {
      cluster.wipe(id);
      roll(AUTOMATIC, [id]);
    }
    cluster.crash('a', 'b');
    write('early');
  });

  test('clients on either transport discover all members', () => {
    const { cluster, roll, start, write } = setUp(kind, kind);
    start('early', 0, { isClient: true });
    roll(1);
    start('late', 4, { isClient: true, join: ['new-a'] });
    start('second', 0, { isClient: true });
    cluster.run(5_000);
    roll(2);
    cluster.crash('a').run(31_000);
    for (const id of ['early', 'late', 'second']) write(id);
    expect([...(cluster.node('b').status().transportSwap?.clientsOnOld ?? [])].sort()).toEqual(['early', 'second']);
  });

  test.each([1, 2])('at step %i, a node joins and lost disks are replaced', (step) => {
    const { cluster, roll, write } = setUp(kind, kind);
    for (let each = 1; each <= step; each++) roll(each);
    roll(step, ['d']);
    for (const id of ['b', 'd']) {
      cluster.wipe(id);
      roll(step, [id]);
    }
    for (let each = step + 1; each <= 3; each++) roll(each, ['d', ...FOUNDERS]);
    cluster.crash('a');
    write('d');
  });
});

test.each([
  ['from fixed peers', FIXED_PEERS, {}, undefined],
  ['to fixed peers', {}, FIXED_PEERS, undefined],
  ['between fixed peers', FIXED_PEERS, FIXED_PEERS, undefined],
  ['from broadcasts', {}, NO_BROADCASTS, [speculativePaxos(counter, { confirm: false })]],
  ['to broadcasts', NO_BROADCASTS, {}, [speculativePaxos(counter, { confirm: false })]],
  ['with Fast Paxos', NO_BROADCASTS, {}, [fastPaxos(), counter]],
])('a swap %s serves at every step', (_, old, next, parts) => {
  const { roll } = setUp(old, next, parts);
  for (const step of [AUTOMATIC, 0, 1, 2, 3, 4]) roll(step);
});

test.each([
  [1, BY_NAME, {}],
  [2, {}, BY_NAME],
  [3, {}, BY_NAME],
])('at step %i, nodes without data find the cluster by the names of its members', (step, old, next) => {
  const { cluster, roll, start, reason, write } = setUp(old, next);
  for (let each = 1; each <= step; each++) roll(each);
  start('d', step, { join: ['gone', ...FOUNDERS], init: false });
  cluster.runUntil(() => reason('d') === undefined, 60_000, 100).wipe('b');
  start('b', step, { init: false, seeds: ['d'] });
  cluster.runUntil(() => reason('b') === undefined, 60_000, 100).crash('a');
  write('b');
});

test('durable actors answer at every step, although the new transport is slow to start', async () => {
  class Tally extends DurableActor {
    state = { total: 0 };

    add() {
      return ++this.state.total;
    }
  }
  const actors = durableActors({ actors: { Tally } });
  const cluster = new VirtualCluster().autoAdvance();
  function start(this: MemoryTransport) {
    return cluster.sleep(3_000).then(() => MemoryTransport.prototype.start.call(this));
  }
  const [from, to] = [networkOf('old'), networkOf('new', { start })];
  const startAt = (id: string, step: number) =>
    cluster.startAsync(id, { parts: [swapTransport({ from: from(id), to: to(id), step }), actors] });
  const nodes = await Promise.all(FOUNDERS.map((id) => startAt(id, 0)));
  await cluster.sleep(3_000);
  let total = 0;
  for (const step of [1, 2, 3])
    for (const [i, id] of FOUNDERS.entries()) {
      await nodes[i]?.stop();
      const node = (nodes[i] = await startAt(id, step));
      await cluster.until(() => whyNotReady(node.status()) === undefined);
      const calls = [...'123456'].map((key) => node.of(actors).Tally(key, { deadline: 1_000 }).add());
      expect(new Set(await Promise.all(calls))).toEqual(new Set([++total]));
    }
});

describe('readiness', () => {
  test.each([
    [2, 'has no answer from c over new. Every member must complete step 1 first'],
    [3, 'c is still at step 1. Every member must complete step 2 first'],
  ])('a node that takes step %i too early is not ready until the last member has caught up', (step, expected) => {
    const { cluster, roll, start, reason, write } = setUp();
    roll(step - 2);
    roll(step - 1, ['a', 'b']);
    start('a', step);
    cluster.run(60_000);
    expect(reason('a')).toContain(expected);
    for (const id of FOUNDERS) write(id);
    roll(step - 1, ['c']);
    cluster.run(1_000);
    expect(reason('a')).toBeUndefined();
  });

  test('a node that jumps to step 3 names the members that it cannot reach', () => {
    const { cluster, start, reason } = setUp();
    start('a', 3);
    cluster.run(20_000);
    expect(reason('a')).toContain('has no answer from b, c over new');
  });

  test('a node that drops the part too early is not ready until the others listen on its transport', () => {
    const { cluster, start, reason, write } = setUp();
    start('a', 4);
    cluster.run(10_000);
    expect(reason('a')).toBeDefined();
    write('b');
    for (const id of ['b', 'c']) start(id, 1);
    cluster.runUntil(() => reason('a') === undefined, 60_000, 100);
    write('a');
  });

  test('a member that is down blocks no step, and its return makes no other member unready', () => {
    const { cluster, roll, reason } = setUp();
    cluster.crash('c');
    for (const step of [1, 2]) roll(step, ['a', 'b']);
    roll(0, ['c']);
    expect(FOUNDERS.map(reason)).toEqual([undefined, undefined, undefined]);
    expect(cluster.node('a').status().transportSwap?.membersOnlyOnOld).toEqual(['c']);
  });

  test.each([
    [2, 'a'],
    [1, 'gone'],
  ])('a member that joined later and missed two steps returns at step %i, with the join address of %s', (step, contact) => {
    const { cluster, roll, start, reason, write } = setUp({ kind: 'tcp' }, { kind: 'tcp' });
    roll(0, ['d']);
    cluster.crash('d');
    for (const each of [1, 2]) roll(each);
    start('d', step, { join: [`old-${contact}`] });
    cluster.run(10_000);
    expect(reason('d')).toBeUndefined();
    write('d');
  });

  test('a new transport that delivers nothing stops the rollout at step 2, but not the cluster', () => {
    const { cluster, roll, start, reason, write } = setUp({}, { send: () => true });
    roll(1);
    start('a', 2);
    cluster.run(20_000);
    expect(reason('a')).toContain('has no answer from b, c over new');
    write('a');
  });
});

describe('frame sizes', () => {
  test('groups keep their limits on larger frames', () => {
    const { cluster, roll, start, submit$, write } = setUp(framesOf(MIB), framesOf(16 * MIB));
    for (const step of [1, 2, 3]) roll(step);
    start('shop', 3, { isClient: true, join: ['new-b'] });
    cluster.run(1_000);
    write('shop');
    expect(cluster.outcome(submit$('a', 'x'.repeat(900_000)))).toMatchObject({ code: 'TOO_LARGE' });
  });

  test.each([
    ['the default of NATS', MIB, multiPaxos],
    ['a custom size', 700_001, fastPaxos],
  ])('a node or client that drops the part, and with it %s, names that size', (_, bytes, protocol) => {
    const { cluster, roll, start, reason, write } = setUp(framesOf(bytes), framesOf(16 * MIB), [protocol(), counter]);
    for (const step of [1, 2, 3]) roll(step);
    cluster.log.length = 0;
    start('a', 4);
    start('shop', 4, { isClient: true, join: ['new-b'] });
    cluster.run(10_000);
    const remedy = `maxFrameBytes: ${bytes} instead of ${16 * MIB}`;
    for (const text of [reason('a'), reason('shop'), cluster.log.findLast((line) => line.includes('has been unavailable'))]) {
      expect(text).toContain(remedy);
      expect(text).not.toContain('SYNOD_PEERS');
    }
    expect(adviceOf(cluster)).toEqual([expect.stringContaining(`Restart a with maxFrameBytes: ${bytes} `)]);
    write('b');
    start('shop', 3, { isClient: true, join: ['new-b'] });
    roll(3, ['a']);
    expect(adviceOf(cluster)).toEqual([]);
  });

  test('without a quorum, both sizes are named, and that of a stopped node is forgotten', () => {
    const { cluster, roll, start } = setUp(framesOf(MIB), framesOf(16 * MIB));
    for (const step of [1, 2, 3]) roll(step);
    start('a', 4);
    cluster.crash('c').run(10_000);
    expect(adviceOf(cluster)).toEqual([expect.stringContaining(`before its transport changed: ${MIB} or ${16 * MIB}.`)]);
    cluster.crash('a').run(15_000);
    expect(adviceOf(cluster)).toEqual([]);
  });

  test('an outage is not blamed on frame sizes that yield the same limits, nor other settings on equal sizes', () => {
    const { cluster, to, roll, start, reason } = setUp(framesOf(4 * MIB), framesOf(16 * MIB));
    for (const step of [1, 2, 3]) roll(step);
    roll(4, ['a']);
    // With its data lost, b responds but cannot vote.
    cluster.crash('c').wipe('b');
    start('b', 3);
    cluster.run(10_000);
    expect(reason('a')).toBeDefined();
    expect(adviceOf(cluster)).toEqual([]);
    cluster.crash('b');
    start('c', 4, { parts: [to('c'), group('counters', multiPaxos({ resultBytes: 9_000 }), counter)] });
    cluster.run(10_000);
    expect(reason('a')).toContain('in the last 10 s, this node refused a frame');
  });

  test('step 1 refuses smaller frames only if a limit would change, and names the size that is enough', () => {
    const enough = 2 * MIB + 320 * 1024;
    expect(() => setUp({}, framesOf(enough - 1)).start('a', 1)).toThrow(new RegExp(`maxFrameBytes.*max_payload.* ${enough}$`));
    for (const { roll } of [
      setUp({}, framesOf(enough)),
      setUp({}, framesOf(MIB), [multiPaxos({ commandBytes: 9_000, resultBytes: 9_000 }), counter]),
    ])
      for (const step of [1, 2, 3, 4]) roll(step);
  });

  const ROLES = ['proposer', 'leader', 'acceptor', 'learner'];
  test.each([
    ['Multi-Paxos', multiPaxos, {}],
    ['Fast Paxos', fastPaxos, {}],
    ['a log with a remote learner', multiPaxos, { topology: topology({ a: ROLES, b: ROLES, c: ['proposer', 'learner'] }) }],
  ])('after a full stop, %s sends stored commands that fit the new frames only one by one', (_, protocol, options) => {
    const { cluster, start, submit$ } = setUp({}, framesOf(MIB), [protocol(), counter], options);
    const upload = (id: string) => {
      for (const bytes of [150_000, 950_000, 150_000, 950_000]) submit$(id, 'x'.repeat(bytes)).subscribe({ error: () => {} });
    };
    cluster.crash('c');
    upload('a');
    const leader = cluster.run(5_000).leader();
    cluster.crash(cluster.follower());
    upload(leader);
    cluster.run(100).crash(leader);
    for (const id of FOUNDERS) start(id, 4);
    for (const id of FOUNDERS) expect(cluster.outcome(submit$(id))).toBeGreaterThan(5);
    cluster.run(6_000);
    const statuses = FOUNDERS.map((id) => cluster.node(id).status());
    expect(statuses.filter(({ counters }) => counters['messages.too-large'])).toEqual([]);
    expect(new Set(statuses.map(({ groups }) => groups.counters?.applied)).size).toBe(1);
  });

  test('after a full stop, a stored command that fits in no frame names the setting, and is kept', () => {
    const { cluster, start, write, reason } = setUp({}, framesOf(MIB / 2));
    cluster.crash('c');
    write('a', 'x'.repeat(950_000));
    for (const id of FOUNDERS) start(id, 4);
    // The report must also last between the attempts to send the command.
    for (let i = 0; i < 30; i++) {
      cluster.run(5_000);
      expect(FOUNDERS.map((id) => cluster.node(id).status().oversizedMessage).join()).toMatch(/maxFrameBytes.*max_payload/);
    }
    expect(cluster.log.join()).toContain('maxFrameBytes');
    for (const id of FOUNDERS) start(id, 0);
    cluster.runUntil(() => reason('c') === undefined);
    write('c');
  });
});

describe('the part', () => {
  test('refuses invalid options', () => {
    const { from, to, counters, start } = setUp();
    const valid = { from: from('a'), to: to('a'), step: 1 };
    for (const wrong of [
      { step: 4 },
      { step: '1' },
      { step: Number.NaN },
      { from: undefined },
      { to: counters },
      { to: swapTransport(valid) },
    ])
      expect(() => start('a', 0, { parts: [swapTransport({ ...valid, ...(wrong as object) }), counters] })).toThrow(/^swapTransport: /);
  });

  test('stops the old transport if the new one cannot start', () => {
    const fail = (): never => {
      throw new Error('the port is taken');
    };
    const { start, roll } = setUp({}, { start: fail });
    expect(() => start('a', 1)).toThrow('the port is taken');
    roll(0, ['a']);
  });

  test('accepts an async transport part', async () => {
    const { cluster, from, to, counters, write } = setUp();
    const late = new ContainerModule((options) => Promise.resolve().then(() => to('a').load(options)));
    await cluster.settle(cluster.crash('a').startAsync('a', { parts: [swapTransport({ from: from('a'), to: late, step: 1 }), counters] }));
    write('a');
  });
});
