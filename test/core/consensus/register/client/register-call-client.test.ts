import { OverloadedError, RefusedError, reject, topology, UnknownOutcomeError } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { follow } from '../../../../support/follow.js';
import { type Count, counted, plus, startRegisters } from '../registers.js';

const upTo = (n: number): number[] => Array.from({ length: n }, (_, i) => i + 1);

describe('registers on three nodes', () => {
  test('a change at one node is visible at all nodes', () => {
    const registers = startRegisters();
    const changed = follow(registers.client('a').change$('x', plus(3)));
    registers.run(100);
    expect(changed.value).toMatchObject({ value: { n: 3 } });
    const read = ['a', 'b', 'c'].map((self) => follow(registers.client(self).read$('x')));
    registers.run(500);
    expect(read.map(({ value }) => value)).toEqual([changed.value, changed.value, changed.value]);
  });

  test('concurrent changes from all nodes each take effect once', () => {
    const registers = startRegisters();
    const changed = Array.from({ length: 30 }, (_, i) => follow(registers.client('abc'[i % 3] as string).change$('x', plus(1))));
    registers.run(4000);
    expect(counted(changed)).toEqual(upTo(30));
  });

  test('an unwritten key is empty, at version 0', () => {
    const registers = startRegisters();
    const read = follow(registers.client('b').read$('nothing'));
    registers.run(100);
    expect(read.value).toEqual({ value: undefined, version: 0 });
  });

  test('the query of a change sees the new state', () => {
    const registers = startRegisters();
    const changed = follow(registers.client('a').change$('x', plus(2), (state) => `${state?.n} there`));
    registers.run(100);
    expect(changed.value).toBe('2 there');
  });

  test('a change that rejects or throws has no effect, and reports the reason', () => {
    const registers = startRegisters();
    const rejected = follow(registers.client('a').change$('x', () => reject('not today')));
    const thrown = follow(
      registers.client('b').change$('y', () => {
        throw new Error('no such thing');
      }),
    );
    registers.run(100);
    expect(rejected.error).toBeInstanceOf(RefusedError);
    expect(rejected.error).toMatchObject({ code: 'REJECTED', message: 'not today' });
    expect(thrown.error).toMatchObject({ code: 'REJECTED', message: 'no such thing' });
    const read = follow(registers.client('c').read$('x'));
    registers.run(100);
    expect(read.value).toEqual({ value: undefined, version: 0 });
  });

  test('a change may mutate its argument without corrupting the stored state', () => {
    const registers = startRegisters();
    const seen: number[] = [];
    const mutate = (state: Count | undefined): Count => {
      const given = state ?? { n: 0 };
      seen.push(given.n);
      given.n++;
      return given;
    };
    for (let i = 0; i < 3; i++) {
      follow(registers.client('a').change$('x', mutate));
      registers.run(100);
    }
    expect(seen).toEqual([0, 1, 2]);
  });

  test('compare-and-set succeeds only at the expected version', () => {
    const registers = startRegisters();
    const client = registers.client('a');
    const created = follow(client.compareAndSet$('x', 0, { n: 1 }));
    registers.run(100);
    const { version } = created.value as { version: number };
    const [set, late] = [follow(client.compareAndSet$('x', version, { n: 2 })), follow(client.compareAndSet$('x', version, { n: 3 }))];
    registers.run(100);
    expect(set.value).toMatchObject({ value: { n: 2 } });
    expect(late.error).toMatchObject({ code: 'REJECTED', message: expect.stringContaining(`and not ${version}`) });
  });

  test('concurrent setOnce() calls all return the first value', () => {
    const registers = startRegisters();
    const thrown = ['a', 'b', 'c'].map((self, n) => follow(registers.client(self).setOnce$('switch', { n })));
    registers.run(2000);
    const [first] = thrown.map(({ value }) => value);
    expect(first).toMatchObject({ value: { n: expect.any(Number) } });
    expect(thrown.map(({ value }) => value)).toEqual([first, first, first]);
  });

  test('setOnce() treats null as a value', () => {
    const registers = startRegisters();
    const first = follow(registers.client('a').setOnce$('switch', null as never));
    registers.run(500);
    expect(first.value).toMatchObject({ value: null });
    const second = follow(registers.client('b').setOnce$('switch', { n: 2 }));
    registers.run(500);
    expect(second.value).toEqual(first.value);
  });

  test('malformed keys and oversized values are refused', () => {
    const registers = startRegisters();
    const client = registers.client('a');
    expect(follow(client.read$('\ud800')).error).toMatchObject({ code: 'BAD_KEY' });
    expect(follow(client.read$('x'.repeat(1025))).error).toMatchObject({ code: 'BAD_KEY' });
    const text = 'x'.repeat(300_000) as never;
    expect(follow(client.setOnce$('x', text)).error).toMatchObject({ code: 'TOO_LARGE' });
    const changed = follow(client.change$('x', () => text));
    registers.run(100);
    expect(changed.error).toMatchObject({ code: 'REJECTED', message: expect.stringContaining('at most') });
  });

  test('a proposer rejects calls that exceed its queue', () => {
    const registers = startRegisters(undefined, { queue: 2 });
    const changed = upTo(3).map(() => follow(registers.client('a').change$('x', plus(1))));
    registers.run(200);
    expect(changed.map(({ error }) => error instanceof OverloadedError)).toEqual([false, false, true]);
  });
});

describe('call outcomes', () => {
  test('a change is refused if no quorum has promised', () => {
    const registers = startRegisters();
    for (const self of ['b', 'c']) registers.stop(self);
    const changed = follow(registers.client('a').change$('x', plus(1), undefined, { deadline: 300 }));
    registers.run(400);
    expect(changed.error).toMatchObject({ name: 'RefusedError', code: 'UNAVAILABLE' });
  });

  test('a proposed change without a quorum of votes has an unknown outcome, and a retry applies it once', async () => {
    const registers = startRegisters();
    follow(registers.client('a').change$('x', plus(1)));
    registers.run(100);
    for (const self of ['b', 'c']) registers.stop(self);
    // The ballot is cached, so the change is proposed without phase 1.
    const changed = follow(registers.client('a').change$('x', plus(10), undefined, { deadline: 300 }));
    registers.run(400);
    expect(changed.error).toBeInstanceOf(UnknownOutcomeError);
    for (const self of ['b', 'c']) registers.start(self);
    registers.run(1000);
    const read = follow(registers.client('b').read$('x'));
    registers.run(1000);
    const again = (changed.error as UnknownOutcomeError<{ value: Count }>).retry();
    registers.run(1000);
    expect((await again).value).toEqual({ n: 11 });
    expect(read.value).toMatchObject({ value: { n: expect.any(Number) } });
    const after = follow(registers.client('c').read$('x'));
    registers.run(1000);
    expect(after.value).toMatchObject({ value: { n: 11 } });
  });
});

describe('restarts', () => {
  test('acknowledged changes survive a restart of all nodes, and versions keep increasing', () => {
    const registers = startRegisters();
    const before = follow(registers.client('a').change$('x', plus(7)));
    registers.run(100);
    for (const self of ['a', 'b', 'c']) registers.stop(self);
    for (const self of ['a', 'b', 'c']) registers.start(self);
    registers.run(1000);
    const after = follow(registers.client('a').change$('x', plus(1)));
    registers.run(1000);
    expect(after.value).toMatchObject({ value: { n: 8 } });
    expect((after.value as { version: number }).version).toBeGreaterThan((before.value as { version: number }).version);
  });

  test('acceptors recover from checkpoints of many chunks', () => {
    const registers = startRegisters(undefined, { checkpointBytes: 1000 });
    for (let round = 0; round < 3; round++) {
      for (let i = 0; i < 40; i++) follow(registers.client('abc'[i % 3] as string).change$(`key ${i}`, plus(i)));
      registers.run(2000);
    }
    for (const self of ['a', 'b', 'c']) registers.stop(self);
    for (const self of ['a', 'b', 'c']) registers.start(self);
    registers.run(1000);
    const read = upTo(39).map((i) => follow(registers.client('b').read$(`key ${i}`)));
    registers.run(2000);
    expect(counted(read)).toEqual(upTo(39).map((i) => 3 * i));
  });

  test('an acceptor without its data does not vote under its old name', () => {
    const registers = startRegisters();
    follow(registers.client('a').change$('x', plus(1)));
    registers.run(100);
    registers.stop('c');
    registers.storages.delete('c');
    registers.start('c');
    registers.run(2000);
    expect(registers.status('c')).toMatchObject({ admitted: false });
    registers.stop('b');
    const read = follow(registers.client('a').read$('x', { deadline: 500 }));
    registers.run(1000);
    expect(read.error).toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('a proposer that lost its data reuses none of its ballots', () => {
    const places = topology({ a: ['acceptor'], b: ['acceptor'], c: ['acceptor'], p: ['caller', 'proposer'] });
    const registers = startRegisters(places);
    const before = follow(registers.client('p').change$('x', plus(1)));
    registers.run(100);
    registers.stop('p');
    registers.storages.delete('p');
    registers.start('p');
    const after = follow(registers.client('p').change$('x', plus(1)));
    registers.run(1000);
    expect(after.value).toMatchObject({ value: { n: 2 } });
    expect((after.value as { version: number }).version).toBeGreaterThan((before.value as { version: number }).version);
  });
});
