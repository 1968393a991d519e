import { describe, expect, test } from 'vitest';
import type { Prepare, Settlement } from '../../../../packages/core/src/consensus/register/messages.js';
import { follow } from '../../../support/follow.js';
import { type Count, plus, type Registers, startRegisters } from './registers.js';
import { ScriptedRegisters } from './scripted-registers.js';

const set = (value: number) => () => value;
const done = (value: unknown) => ({ status: 'done', value: expect.objectContaining({ value }) });

const kept = (registers: Registers): unknown[] => registers.topology.nodes.map((self) => registers.status(self).keys);

const deleted = (registers: Registers, key: string): void => {
  const asked = follow(registers.client('a').delete$(key));
  registers.run(500);
  expect(asked).toMatchObject({ completed: true });
  expect(asked.error).toBeUndefined();
};

describe('a deleted key', () => {
  test('reads as empty, and is eventually erased from all acceptors', () => {
    const registers = startRegisters();
    follow(registers.client('a').change$('x', plus(1)));
    registers.run(500);
    deleted(registers, 'x');
    registers.run(5000);
    expect(kept(registers)).toEqual([0, 0, 0]);
    expect(registers.status('a')).toMatchObject({ deleting: 0 });
    const read = follow(registers.client('b').read$('x'));
    registers.run(500);
    expect(read.value).toEqual({ value: undefined, version: 0 });
  });

  test('gets higher versions when it is written again, so a stale compare-and-set fails', () => {
    const registers = startRegisters();
    const before = follow(registers.client('b').change$('x', plus(1)));
    registers.run(500);
    deleted(registers, 'x');
    registers.run(5000);
    const after = follow(registers.client('c').change$('x', plus(1)));
    registers.run(500);
    const [{ version }, { version: later }] = [before.value, after.value] as unknown as [{ version: number }, { version: number }];
    expect(later).toBeGreaterThan(version);
    const compared = follow(registers.client('c').compareAndSet$('x', version, { n: 9 }));
    registers.run(500);
    expect(compared.error).toMatchObject({ code: 'REJECTED' });
  });

  test('keeps a value that is written immediately after the deletion', () => {
    const registers = startRegisters();
    follow(registers.client('a').change$('x', plus(1)));
    registers.run(500);
    const [removed, written] = [follow(registers.client('a').delete$('x')), follow(registers.client('a').change$('x', plus(5)))];
    registers.run(10_000);
    expect(removed.error).toBeUndefined();
    const read = follow(registers.client('c').read$('x'));
    registers.run(500);
    expect(read.value).toEqual(written.value);
    expect(read.value).toMatchObject({ value: { n: 5 } satisfies Count });
    expect(registers.status('a')).toMatchObject({ deleting: 0 });
  });

  test('is erased once a stopped node returns, even if the deleting node restarts', () => {
    const registers = startRegisters();
    follow(registers.client('a').change$('x', plus(1)));
    registers.run(500);
    registers.stop('c');
    deleted(registers, 'x');
    registers.run(5000);
    expect(registers.status('a')).toMatchObject({ keys: 1, deleting: 1 });
    registers.stop('a');
    registers.start('a');
    registers.start('c');
    registers.run(15_000);
    expect(registers.status('a')).toMatchObject({ keys: 0, deleting: 0 });
    expect(kept(registers)).toEqual([0, 0, 0]);
  });

  test('is erased while other keys are being changed', () => {
    const registers = startRegisters();
    for (const key of ['x', 'y', 'z']) follow(registers.client('a').change$(key, plus(1)));
    registers.run(500);
    for (const key of ['x', 'y']) deleted(registers, key);
    for (let i = 0; i < 20; i++) {
      const changed = follow(registers.client('b').change$('z', plus(1)));
      registers.run(300);
      expect(changed.error).toBeUndefined();
      expect(changed.completed).toBe(true);
    }
    registers.run(5000);
    expect(kept(registers)).toEqual([1, 1, 1]);
  });
});

describe('S3.3: a lost delete', () => {
  /** All acceptors have voted for 42, but only a2 and a3 for the tombstone. */
  const prepared = (): ScriptedRegisters => {
    const script = new ScriptedRegisters();
    script.ask('P1', set(42));
    script.finish('P1');
    script.delete('P1');
    script.finish('P1', 'a2', 'a3').lose('*→*');
    return script;
  };

  test('the deleted value reappears if the tombstone is erased too early', () => {
    const script = prepared();
    // Break the protocol: erase without the proposers' ages, and before a1 has voted for the tombstone.
    const ballot = { round: 2, node: 'P1' };
    for (const node of ['a2', 'a3']) script.send(node, { kind: 'erase', key: 'k', ballot, ages: [] }, 'P1');
    script.lose('*→*').startProposer('P3');
    const read = script.read('P3');
    script.finish('P3', 'a1', 'a2');
    expect(read.settlement).toEqual(done(42));
  });

  test('an acceptor does not erase a key for which it has promised a ballot above the tombstone', () => {
    const script = prepared();
    script.startProposer('P2');
    script.read('P2');
    script.deliver('P2→a2', 'prepare').lose('*→*');
    for (const node of ['a2', 'a3']) script.send(node, { kind: 'erase', key: 'k', ballot: { round: 2, node: 'P1' }, ages: [] }, 'P1');
    expect(script.wire.take('*→P1', ['erased']).map(({ from, message }) => [from.node, message])).toMatchObject([
      ['a2', { gone: false }],
      ['a3', { gone: true }],
    ]);
  });

  test('an acceptor rejects a message that a proposer sent before it had to forget a key', () => {
    const script = prepared();
    script.startProposer('P2');
    const changed = script.ask('P2', set(43));
    const [late] = script.wire.take('P2→a1', ['prepare']);
    for (const node of ['a1', 'a2', 'a3'])
      script.send(node, { kind: 'erase', key: 'other', ballot: { round: 9, node: 'P1' }, ages: [{ node: 'P2', age: 1 }] }, 'P1');
    script.lose('*→*').send('a1', late?.message as object, 'P2');
    expect(script.wire.lines('a1→P2')).toEqual(['a1→P2 outdated']);
    // P2 adopts the required age, and retries at another ballot.
    script.deliver('a1→P2').finish('P2');
    expect(changed.settlement).toEqual(done(43));
  });

  test('a proposer that must forget a key reports an unknown outcome only for the change that it has proposed', () => {
    const script = prepared();
    script.startProposer('P2');
    const [proposed, waiting] = [script.ask('P2', set(43)), script.ask('P2', set(44))];
    script.deliver('P2→a2,a3', 'prepare').deliver('*→P2').lose('P2→*');
    script.send('P2', { kind: 'forget', key: 'k', ballot: { round: 2, node: 'P1' } }, 'P1');
    expect(proposed.settlement).toMatchObject({ status: 'unknown' });
    expect(waiting.settlement).toBeUndefined();
    expect(script.wire.take('P2→P1').map(({ message }) => message)).toMatchObject([{ kind: 'forgotten', age: 1 }]);
    script.finish('P2');
    expect(waiting.settlement).toEqual(done(44));
  });

  test.each(['before', 'after'])('a retry %s a deletion reports an unknown outcome, not a refusal', (when) => {
    const script = prepared();
    script.startProposer('P2');
    const first = script.ask('P2', set(43));
    script.deliver('P2→a2,a3', 'prepare').deliver('*→P2').lose('P2→*');
    script.now += 5000;
    script.fire('P2', 'look');
    const { operation } = first.settlement as Extract<Settlement, { readonly status: 'unknown' }>;
    expect(operation).toBeDefined();
    const forget = { kind: 'forget', key: 'k', ballot: { round: 2, node: 'P1' } };
    if (when === 'after') script.send('P2', forget, 'P1');
    else script.read('P2');
    const again = script.ask('P2', set(43), operation);
    if (when === 'before') script.send('P2', forget, 'P1');
    expect(again.settlement).toMatchObject({ status: 'unknown', reason: expect.stringContaining('deleted meanwhile') });
  });

  test('a proposer that has forgotten a key uses only rounds above the tombstone, even after a restart', () => {
    const script = new ScriptedRegisters();
    script.send('P2', { kind: 'forget', key: 'k', ballot: { round: 5000, node: 'P1' } }, 'P1').lose('*→*');
    script.startProposer('P2');
    script.read('P2');
    const [{ age, ballot }] = script.wire.take('P2→a1', ['prepare']).map(({ message }) => message) as [Prepare];
    expect(age).toBe(1);
    expect(ballot.round).toBeGreaterThan(5000);
  });

  test('a delayed message from a proposer whose disk was rolled back does not restore a deleted key', () => {
    const script = new ScriptedRegisters();
    script.ask('P1', set(42));
    script.finish('P1');
    const putBack = script.copy('P2');
    // The deletion of another key stops here, so no acceptor learns the age of P2.
    script.send('P2', { kind: 'forget', key: 'other', ballot: { round: 1, node: 'P3' } }, 'P3').lose('*→*');
    script.ask('P2', set(43));
    script.deliver('P2→*', 'prepare').deliver('*→P2', 'promise');
    const late = script.wire.take('P2→*', ['accept']);
    putBack();
    script.remove('P1');
    for (let tries = 0; tries < 5; tries++) script.finish('P1').fire('P1', 'deletion');
    expect([late.length, script.gauges('P1').deleting, script.gauges('a1').keys]).toEqual([3, 0, 0]);
    for (const { to, message } of late) script.send(to.node, message, 'P2');
    const read = script.read('P3');
    script.finish('P3');
    expect(read.settlement).toEqual(done(undefined));
  });
});
