import {
  ConfigurationError,
  counts,
  createNode,
  group,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  register,
  sets,
  topology,
  UnknownOutcomeError,
} from '@synod/core';
import { describe, expect, test } from 'vitest';
import { follow } from '../../../support/follow.js';
import { type Count, counted, plus, type Registers, startRegisters } from './registers.js';

describe('a node without a proposer', () => {
  const outside = (): Registers => {
    const registers = startRegisters();
    registers.start('x');
    return registers;
  };

  test('calls changes and queries by name', () => {
    const registers = outside();
    const client = registers.client('x');
    const first = follow(client.call$('k', 'increment', 5));
    registers.run(500);
    const second = follow(client.call$('k', 'decrement', 2, { query: 'twice' }));
    registers.run(500);
    const third = follow(client.call$('k', 'decrement', 9));
    registers.run(500);
    expect([first.value, second.value]).toEqual([{ value: { n: 5 }, version: expect.any(Number) }, 6]);
    expect(third.error).toMatchObject({ code: 'REJECTED', message: 'too little' });
    const read = follow(client.read$('k'));
    const once = follow(client.setOnce$('k', { n: 100 }));
    registers.run(500);
    expect([read.value, once.value]).toMatchObject([{ value: { n: 3 } }, { value: { n: 3 } }]);
  });

  test('rejects unregistered names and closures', () => {
    const registers = outside();
    const client = registers.client('x');
    const [unknown, inner, own] = [
      follow(client.call$('k', 'multiply', 5)),
      follow(client.call$('k', '#delete')),
      follow(client.change$('k', plus(1))),
    ];
    registers.run(500);
    for (const { error } of [unknown, inner, own]) expect(error).toMatchObject({ name: 'RefusedError', code: 'UNAVAILABLE' });
    expect((own.error as Error).message).toContain('by its name');
  });

  test('applies a change at most once if all proposers restart during the call', () => {
    const registers = outside();
    const client = registers.client('x');
    follow(client.call$('k', 'increment', 1));
    registers.run(500);
    // Restart every proposer, so that none remembers which requests it has run.
    const asked = follow(client.call$('k', 'increment', 1, { deadline: 2000 }));
    for (const self of ['a', 'b', 'c']) registers.stop(self);
    registers.run(300);
    for (const self of ['a', 'b', 'c']) registers.start(self);
    registers.run(3000);
    const read = follow(client.read$('k'));
    registers.run(1000);
    const { n } = (read.value as { value: Count }).value;
    if (asked.error === undefined) expect(n).toBe(2);
    else expect(asked.error).toBeInstanceOf(UnknownOutcomeError);
    expect(n).toBeLessThanOrEqual(2);
  });

  test('is a new caller after a restart, so its requests are not deduplicated against earlier ones', () => {
    const registers = outside();
    const before = follow(registers.client('x').call$('k', 'increment', 1));
    registers.run(500);
    registers.stop('x');
    registers.start('x');
    const after = follow(registers.client('x').call$('k', 'increment', 1));
    registers.run(500);
    expect(counted([before, after])).toEqual([1, 2]);
  });
});

describe('flexible quorums', () => {
  test('with counts(), two of five acceptors choose a value, but phase 1 needs four', () => {
    const nodes = { a: ['*'], b: ['*'], c: ['*'], d: ['*'], e: ['*'] };
    const registers = startRegisters(topology(nodes), {}, counts({ phase1: 4, phase2: 2 }));
    const changed = follow(registers.client('a').change$('x', plus(1)));
    registers.run(1000);
    expect(counted([changed])).toEqual([1]);
    for (const self of ['c', 'd', 'e']) registers.stop(self);
    // The ballot that four acceptors promised is still cached.
    const second = follow(registers.client('a').change$('x', plus(1)));
    registers.run(1000);
    expect(counted([second])).toEqual([2]);
    // Only two acceptors promised the next ballot, which is not a phase-1 quorum.
    const third = follow(registers.client('a').change$('x', plus(1), undefined, { deadline: 500 }));
    registers.run(1000);
    expect(third.error).toMatchObject({ name: 'RefusedError' });
  });

  test('with sets(), the next ballot is cached only if a phase-1 quorum has voted', () => {
    const registers = startRegisters(undefined, {}, sets({ phase1: [['b', 'c']], phase2: [['b'], ['c']] }));
    const first = follow(registers.client('a').change$('x', plus(1)));
    registers.run(100);
    expect(counted([first])).toEqual([1]);
    expect(registers.status('a').cachedKeys).toBe(1);
    registers.stop('c');
    const second = follow(registers.client('a').change$('x', plus(1)));
    registers.run(100);
    expect(counted([second])).toEqual([2]);
    expect(registers.status('a').cachedKeys).toBe(0);
    const third = follow(registers.client('a').change$('x', plus(1), undefined, { deadline: 300 }));
    registers.run(500);
    expect(third.error).toMatchObject({ code: 'UNAVAILABLE' });
  });
});

describe('configuration', () => {
  test('a topology without a proposer is rejected', () => {
    const make = () =>
      createNode(
        { self: 'b', cluster: topology({ a: ['acceptor'], b: ['caller'] }) },
        memoryTransport(new MemoryNetwork()),
        memoryStorage(),
        group('settings', register()),
      );
    expect(make).toThrow(ConfigurationError);
    expect(make).toThrow('the role proposer');
  });

  test('invalid options and reserved names are rejected', () => {
    expect(() => register({ retry: 0 })).toThrow('retry is 0');
    expect(() => register({ wait: 1 } as never)).toThrow('there is no option wait');
    expect(() => register({ queue: 0 })).toThrow('queue is 0; it must be a whole number from 1');
    expect(() => register({ cachedKeys: 0 })).not.toThrow();
    expect(() => register({ backoff: { min: 10, max: 5 } })).toThrow('below backoff.min');
    expect(() => register({ changes: { '#read': (state) => state } })).toThrow('#read');
  });
});
