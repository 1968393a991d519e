import { type ConfigurationError, colocated, counts, synod, topology, type UnknownOutcomeError } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { follow } from '../../../support/follow.js';
import { startDecree } from './decree.js';

const apart = topology({
  p: ['proposer'],
  q: ['proposer', 'learner'],
  x: ['acceptor'],
  y: ['acceptor'],
  z: ['acceptor'],
  l: ['learner'],
  m: ['learner'],
});

describe('a single-decree group', () => {
  test('returns the same value to all concurrent proposers, and notifies every node', () => {
    const decree = startDecree();
    const [a, b, c] = ['a', 'b', 'c'].map((node) => follow(decree.client(node).propose$(`from ${node}`)));
    const invariantHooks = follow(decree.client('b').decided$);
    decree.run(5000);
    expect(a?.value).toMatch(/^from [abc]$/);
    expect([b?.value, c?.value, invariantHooks.value]).toEqual([a?.value, a?.value, a?.value]);
    expect(invariantHooks.completed).toBe(true);
    expect(decree.status('c')).toMatchObject({ chosen: 1, applied: 1 });
  });

  test('returns the decided value to later proposers', () => {
    const decree = startDecree();
    const first = follow(decree.client('a').propose$('first'));
    decree.run(1000);
    const later = [follow(decree.client('a').propose$('later')), follow(decree.client('c').propose$('later'))];
    decree.run(1000);
    expect([first.value, ...later.map(({ value }) => value)]).toEqual(['first', 'first', 'first']);
  });

  test('keeps its value across a restart of all nodes, and reports it without a new ballot', () => {
    const decree = startDecree();
    follow(decree.client('a').propose$('x'));
    decree.run(1000);
    decree.stop('a', 'b', 'c').startAll();
    const learned = follow(decree.client('b').learn$({ lastResort: 'nothing' }));
    decree.run(100);
    expect(learned.value).toBe('x');
    expect(decree.status('a')).toMatchObject({ phase: 'idle' });
  });

  test('decides despite a node that lost its data, which still learns but no longer votes or proposes', () => {
    const decree = startDecree();
    decree.wipe('a').startAll(['a']);
    expect(decree.status('a')).toMatchObject({ formed: false, admitted: false });
    const proposed = follow(decree.client('a').propose$('from the lost'));
    decree.run(5000);
    expect(proposed.value).toBe('from the lost');
    expect(decree.status('a')).toMatchObject({ voted: '⊥', applied: 1, phase: 'idle' });
  });

  test.each(['all' as const, { distinguished: ['l'] }, { distinguished: ['l', 'q'] }])(
    'informs all learners if the roles are on separate nodes, with learning %j',
    (learning) => {
      const decree = startDecree(apart, { learning });
      const proposed = follow(decree.client('m').propose$('x'));
      decree.run(1000);
      expect(proposed.value).toBe('x');
      for (const node of ['l', 'm', 'q']) expect(decree.status(node)).toMatchObject({ applied: 1 });
    },
  );

  test('lets learners poll for the value if the distinguished learner is down', () => {
    const decree = startDecree(apart, { learning: { distinguished: ['l'] } });
    decree.stop('l');
    const proposed = follow(decree.client('q').propose$('x'));
    const invariantHooks = follow(decree.client('m').decided$);
    decree.run(1000);
    expect(proposed.value).toBe('x');
    decree.run(15_000);
    expect(invariantHooks.value).toBe('x');
  });

  test('serves a client outside the topology, which owns no ballots and needs no storage', () => {
    const decree = startDecree();
    decree.start('outside');
    const proposed = follow(decree.client('outside').propose$('x'));
    decree.run(1000);
    expect(proposed.value).toBe('x');
    expect(decree.status('outside')?.roles).toEqual(['learner']);
    decree.restart('outside');
    decree.run(1000);
    const invariantHooks = follow(decree.client('outside').decided$);
    decree.run(1000);
    expect(invariantHooks.value).toBe('x');
  });

  test('needs only two of four nodes to learn the value, with quorums of three and two', () => {
    const decree = startDecree(colocated(['a', 'b', 'c', 'd']), {}, counts({ phase1: 3, phase2: 2 }));
    const proposed = follow(decree.client('a').propose$('x'));
    decree.run(1000);
    expect(proposed.value).toBe('x');
    decree.stop('a', 'b', 'c', 'd').startAll();
    decree.stop('c', 'd');
    const learned = follow(decree.client('a').learn$({ lastResort: 'nothing' }));
    decree.run(1000);
    expect(learned.value).toBe('x');
  });

  test('cannot decide with two of four nodes if phase 1 needs three', () => {
    const decree = startDecree(colocated(['a', 'b', 'c', 'd']), {}, counts({ phase1: 3, phase2: 2 }));
    decree.stop('c', 'd');
    const proposed = follow(decree.client('a').propose$('x', { deadline: 2000 }));
    decree.run(3000);
    expect(proposed.error).toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    expect(decree.status('a')).toMatchObject({ voted: '⊥', phase: 'preparing' });
  });
});

describe('learn()', () => {
  test('proposes nothing, and fails as undecided, if no acceptor has voted', () => {
    const decree = startDecree();
    const nothing = follow(decree.client('b').learn$({ deadline: 3000 }));
    decree.run(4000);
    expect(nothing.error).toMatchObject({ name: 'RefusedError', code: 'UNDECIDED' });
    expect(decree.status('b')).toMatchObject({ voted: '⊥', applied: 0 });
  });

  test('starts no ballot with lastResort "nothing"', () => {
    const decree = startDecree();
    const asked = follow(decree.client('b').learn$({ deadline: 3000, lastResort: 'nothing' }));
    decree.run(4000);
    expect(asked.error).toMatchObject({ code: 'UNDECIDED' });
    expect(decree.status('b')).toMatchObject({ promised: '⊥' });
  });

  test('proposes the value given as lastResort', () => {
    const decree = startDecree();
    const learned = follow(decree.client('b').learn$({ lastResort: { propose: 'the default' } }));
    decree.run(900);
    expect(learned.value).toBeUndefined();
    decree.run(1000);
    expect(learned.value).toBe('the default');
  });

  test('returns a value that another node proposes in the meantime', () => {
    const decree = startDecree();
    const learned = follow(decree.client('b').learn$({ lastResort: 'nothing' }));
    decree.run(500);
    follow(decree.client('a').propose$('x'));
    decree.run(500);
    expect(learned.value).toBe('x');
  });
});

describe('a caller receives', () => {
  test('an unknown outcome while no quorum replies, and the decision on a retry', () => {
    const decree = startDecree();
    decree.stop('b', 'c');
    const proposed = follow(decree.client('a').propose$('x', { deadline: 1000 }));
    decree.run(1100);
    expect(proposed.error).toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    decree.start('b');
    const again = follow((proposed.error as UnknownOutcomeError).retry$());
    decree.run(4000);
    expect(again.value).toBe('x');
  });

  test('a refusal if its node proposed the value of another caller instead', () => {
    const decree = startDecree();
    decree.stop('b', 'c');
    const [first, second] = ['x', 'y'].map((value) => follow(decree.client('a').propose$(value, { deadline: 1000 })));
    decree.run(1100);
    expect(first?.error).toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    expect(second?.error).toMatchObject({ name: 'RefusedError', code: 'UNDECIDED' });
  });

  test('errors for an oversized value, for too many callers, and when its node stops', () => {
    const decree = startDecree(undefined, { valueBytes: 10, callers: 1 });
    expect(follow(decree.client('a').propose$('more than ten bytes')).error).toMatchObject({ name: 'RefusedError', code: 'TOO_LARGE' });
    decree.stop('b', 'c');
    const waiting = follow(decree.client('a').propose$('x'));
    expect(follow(decree.client('a').propose$('y')).error).toMatchObject({ code: 'OVERLOADED' });
    const invariantHooks = follow(decree.client('a').decided$);
    decree.run(10);
    decree.stop('a');
    expect(waiting.error).toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    expect(invariantHooks).toEqual({ completed: true });
    expect(follow(decree.client('a').propose$('x')).error).toMatchObject({ name: 'StoppedError' });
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
    [{ retry: 0 }, /^synod: retry is 0; it must be a number above 0$/],
    [{ callers: 1.5 }, /^synod: callers is 1.5; it must be a whole number/],
    [{ backoff: { min: 100, max: 50 } }, /backoff.max is 50 ms, below backoff.min, 100 ms/],
    [{ patient: 1 }, /there is no option patient; there are retry, backoff, timeout, valueBytes, callers, learning, codec/],
    [{ learning: 'some' }, /learning is "some"; it must be 'all', or \{ distinguished/],
    [{ learning: { distinguished: [] } }, /learning is an object; it must be/],
    [{ codec: {} }, /codec is an object; it must have encode and decode/],
    [null, /the argument is null/],
  ])('options %j', (settings, message) => {
    expect(refusal(() => synod(settings as never))).toMatchObject({ code: 'BAD_OPTION', message: expect.stringMatching(message) });
  });

  test.each(['proposer', 'acceptor', 'learner'])('no node has the role %s', (missing) => {
    const roles = ['proposer', 'acceptor', 'learner'].filter((role) => role !== missing);
    expect(refusal(() => startDecree(topology({ a: roles })))).toMatchObject({ code: 'MISSING_ROLE' });
  });

  test('the distinguished learner is not a learner', () => {
    const made = () => startDecree(apart, { learning: { distinguished: ['l', 'x'] } });
    expect(refusal(made)).toMatchObject({ code: 'BAD_OPTION', message: expect.stringContaining('names "x", which is not a learner') });
  });

  test('valueBytes exceeds the frame size of the transport', () => {
    expect(refusal(() => startDecree(undefined, { valueBytes: 2 ** 40 }))).toMatchObject({ code: 'BAD_OPTION' });
  });
});
