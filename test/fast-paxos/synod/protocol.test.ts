import { type ConfigurationError, colocated, majority, type Quorums, type Topology, topology, type UnknownOutcomeError } from '@synod/core';
import { type FastSynodSettings, fastCounts, fastSynod, twoThirds } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import { startDecree } from '../../core/consensus/synod/decree.js';
import { follow } from '../../support/follow.js';

const FIVE = ['a', 'b', 'c', 'd', 'e'];

const decreeOn = (placed: Topology = colocated(FIVE), settings: FastSynodSettings<string> = {}, rule?: Quorums) =>
  startDecree(placed, {}, rule, fastSynod(settings));

const apart = topology({
  c: ['coordinator'],
  d: ['coordinator', 'learner', 'proposer'],
  w: ['acceptor'],
  x: ['acceptor'],
  y: ['acceptor'],
  z: ['acceptor'],
  l: ['learner'],
  p: ['learner', 'proposer'],
});

describe('a single-decree Fast Paxos group', () => {
  test('opens a ballot in advance, and decides the first value without the coordinator', () => {
    const decree = decreeOn();
    expect(decree.status('a')).toMatchObject({ phase: 'open', ballot: '1.a', tolerates: { classic: 2, fast: 1 } });
    const proposed = follow(decree.client('d').propose$('x'));
    const invariantHooks = follow(decree.client('b').decided$);
    decree.run(20);
    expect([proposed.value, invariantHooks.value]).toEqual(['x', 'x']);
    expect(decree.status('c')).toMatchObject({ voted: '1.a-1', applied: 1 });
  });

  test.each([{}, { recovery: { uncoordinated: 2 } }] as const)(
    'returns the same value to all concurrent proposers, with %j',
    (settings) => {
      const decree = decreeOn(undefined, settings);
      const all = FIVE.map((node) => follow(decree.client(node).propose$(`from ${node}`)));
      decree.run(5000);
      expect(all[0]?.value).toMatch(/^from [a-e]$/);
      expect(new Set(all.map(({ value }) => value)).size).toBe(1);
      const later = follow(decree.client('c').propose$('later'));
      decree.run(1000);
      expect(later.value).toBe(all[0]?.value);
    },
  );

  test('stays fast with one of five nodes down, and uses a classic quorum with two down', () => {
    const one = decreeOn();
    one.stop('e');
    const fast = follow(one.client('b').propose$('x'));
    one.run(20);
    expect(fast.value).toBe('x');
    const two = decreeOn();
    two.stop('d', 'e');
    const classic = follow(two.client('b').propose$('x'));
    two.run(20);
    expect(classic.value).toBeUndefined();
    two.run(1000);
    expect(classic.value).toBe('x');
    expect(two.status('c')).toMatchObject({ voted: '1.a' });
  });

  test('uses another coordinator if the first is down', () => {
    const decree = decreeOn();
    decree.stop('a', 'e');
    const proposed = follow(decree.client('b').propose$('x'));
    decree.run(5000);
    expect(proposed.value).toBe('x');
  });

  test('keeps its value across a restart of all nodes, and reports it without a new ballot', () => {
    const decree = decreeOn();
    follow(decree.client('a').propose$('x'));
    decree.run(1000);
    decree.stop(...FIVE).startAll();
    const learned = follow(decree.client('b').learn$({ lastResort: 'nothing' }));
    decree.run(100);
    expect(learned.value).toBe('x');
    expect(decree.status('b')).toMatchObject({ voted: '1.a-1' });
  });

  test('decides despite a node that lost its data, which still learns but no longer votes or coordinates', () => {
    const decree = decreeOn();
    decree.wipe('a').startAll(['a']);
    expect(decree.status('a')).toMatchObject({ formed: false, admitted: false, phase: 'idle' });
    const proposed = follow(decree.client('a').propose$('from the lost'));
    decree.run(5000);
    expect(proposed.value).toBe('from the lost');
    expect(decree.status('a')).toMatchObject({ voted: '⊥', applied: 1 });
  });

  test('informs all learners and an outside client if the roles are on separate nodes', () => {
    const decree = decreeOn(apart);
    decree.start('outside');
    const proposed = follow(decree.client('outside').propose$('x'));
    decree.run(20);
    expect(proposed.value).toBe('x');
    for (const node of ['l', 'p', 'd']) expect(decree.status(node)).toMatchObject({ applied: 1 });
    expect(decree.status('outside')?.roles).toEqual(['learner', 'proposer']);
    decree.restart('outside');
    decree.run(1000);
    const invariantHooks = follow(decree.client('outside').decided$);
    decree.run(1000);
    expect(invariantHooks.value).toBe('x');
  });

  test('uses the configured quorums', () => {
    const decree = decreeOn(undefined, {}, twoThirds);
    decree.stop('e');
    const proposed = follow(decree.client('b').propose$('x'));
    decree.run(20);
    expect(proposed.value).toBe('x');
    expect(decree.status('b')).toMatchObject({ tolerates: { classic: 1, fast: 1 } });
  });
});

describe('a caller receives', () => {
  test('an unknown outcome while no quorum replies, and the decision on a retry', () => {
    const decree = decreeOn();
    decree.stop('c', 'd', 'e');
    const proposed = follow(decree.client('b').propose$('x', { deadline: 1000 }));
    decree.run(1100);
    expect(proposed.error).toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    decree.start('c');
    const again = follow((proposed.error as UnknownOutcomeError).retry$());
    decree.run(4000);
    expect(again.value).toBe('x');
  });

  test('UNDECIDED from learn() if no value is proposed, and the next proposal is still fast', () => {
    const decree = decreeOn();
    const learned = follow(decree.client('b').learn$({ deadline: 3000 }));
    decree.run(4000);
    expect(learned.error).toMatchObject({ name: 'RefusedError', code: 'UNDECIDED' });
    const proposed = follow(decree.client('b').propose$('x'));
    decree.run(20);
    expect(proposed.value).toBe('x');
  });

  test('the value that it gave as lastResort', () => {
    const decree = decreeOn();
    const learned = follow(decree.client('b').learn$({ lastResort: { propose: 'the default' } }));
    decree.run(900);
    expect(learned.value).toBeUndefined();
    decree.run(200);
    expect(learned.value).toBe('the default');
  });
});

describe('an invalid configuration is rejected', () => {
  const refusal = (make: () => unknown): Partial<ConfigurationError> => {
    try {
      make();
    } catch (error) {
      return error as ConfigurationError;
    }
    return {};
  };

  test.each([
    [{ retry: 0 }, /^fastSynod: retry is 0; it must be a number above 0$/],
    [{ backoff: { min: 100, max: 50 } }, /^fastSynod: backoff.max is 50 ms, below backoff.min, 100 ms/],
    [{ learning: 'all' }, /there is no option learning; there are retry, backoff, timeout, valueBytes, callers, recovery, codec/],
    [{ recovery: 'none' }, /recovery is "none"; it must be 'coordinated', or \{ uncoordinated: ... \}/],
    [{ recovery: { uncoordinated: 0 } }, /a whole number of attempts from 1 to 16/],
    [{ codec: {} }, /^fastSynod: codec is an object; it must have encode and decode/],
    [null, /the argument is null/],
  ])('options %j', (settings, message) => {
    expect(refusal(() => fastSynod(settings as never))).toMatchObject({ code: 'BAD_OPTION', message: expect.stringMatching(message) });
  });

  test.each(['coordinator', 'acceptor'])('no node has the role %s', (missing) => {
    const roles = ['coordinator', 'acceptor', 'learner', 'proposer'].filter((role) => role !== missing);
    expect(refusal(() => decreeOn(topology({ a: roles })))).toMatchObject({ code: 'MISSING_ROLE' });
  });

  test('a proposer is not a learner', () => {
    const made = () => decreeOn(topology({ a: ['coordinator', 'acceptor'], b: ['proposer'] }));
    expect(refusal(made)).toMatchObject({
      code: 'MISSING_ROLE',
      message: expect.stringContaining('node b has the role proposer but not learner'),
    });
  });

  test('the quorums are not fast, or do not intersect', () => {
    expect(refusal(() => decreeOn(undefined, {}, majority))).toMatchObject({ code: 'BAD_QUORUMS' });
    expect(refusal(() => decreeOn(undefined, {}, fastCounts({ fast: 3 })))).toMatchObject({ code: 'BAD_QUORUMS' });
  });

  test('valueBytes exceeds the frame size of the transport', () => {
    expect(refusal(() => decreeOn(undefined, { valueBytes: 2 ** 40 }))).toMatchObject({ code: 'BAD_OPTION' });
  });
});
