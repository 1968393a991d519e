import {
  boundedQueues,
  exactlyOnce,
  type Invariant,
  linearizableList,
  logTime,
  noLateEffect,
  type Operation,
  prefixExec,
  RecordingMachine,
  slotAgreement,
} from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';

/** Creates replicas whose executions one invariant observes. */
const watch = (invariant: Invariant) => {
  const violations: string[] = [];
  const observer = invariant.watch((violation) => violations.push(violation));
  const machine = (node: string, life = 1) => {
    observer.booted?.(node, life);
    return new RecordingMachine({
      applied: ({ index: slot, time }, op, position, digest) => observer.applied?.({ node, life, slot, time, op, position, digest }),
      restored: (ops, digest) => observer.restored?.({ node, life, ops, digest }),
    });
  };
  /** Executes `slots`, each a list of commands; log time is the slot's number. */
  const execute = (replica: RecordingMachine, from: number, ...slots: string[][]) => {
    for (const [i, ops] of slots.entries()) for (const op of ops) replica.apply({ op }, { index: from + i, time: from + i });
  };
  const operation = (id: string, more: Partial<Operation> = {}): Operation => ({
    id,
    client: 'c',
    node: 'a',
    op: 'append',
    arg: id,
    invokedAt: 0,
    outcome: 'pending',
    ...more,
  });
  return { violations, observer, machine, execute, operation };
};

describe('RecordingMachine', () => {
  test('restores a snapshot from chunks of any size, without the commands executed after it', () => {
    const { machine, execute } = watch(prefixExec);
    const [a, b] = [machine('a'), machine('b')];
    const ops = Array.from({ length: 200 }, (_, i) => `opération-${i}`);
    execute(a, 0, ops);
    const snapshot = a.snapshot();
    execute(a, 1, ['later']);
    const bytes = Uint8Array.from([...snapshot].flatMap((piece) => [...piece]));
    b.restore(Array.from({ length: Math.ceil(bytes.length / 7) }, (_, i) => bytes.subarray(i * 7, i * 7 + 7)));
    expect(b.query()).toBe(200);
    expect(b.apply({ op: 'x' }, { index: 1, time: 1 })).toBe(200);
  });
});

describe('SlotAgreement', () => {
  test('holds for replicas that execute the same commands at different speeds, across restarts', () => {
    const { violations, machine, execute } = watch(slotAgreement);
    execute(machine('a'), 0, ['x', 'y'], [], ['z']);
    execute(machine('b'), 0, ['x', 'y']);
    execute(machine('b', 2), 0, ['x', 'y'], [], ['z'], ['u']);
    expect(violations).toEqual([]);
  });

  test('is violated by two values for one slot', () => {
    const { violations, machine, execute } = watch(slotAgreement);
    execute(machine('a'), 0, ['x'], ['y']);
    execute(machine('b'), 0, ['x'], ['z']);
    expect(violations).toEqual(['slot 1, command 0: a executed y, b z']);
  });

  test('is violated by a value that differs from the one executed by a much earlier incarnation', () => {
    const { violations, machine, execute } = watch(slotAgreement);
    execute(machine('a'), 5, ['x']);
    execute(machine('a', 2), 5, ['y']);
    expect(violations).toHaveLength(1);
  });

  test('is violated if a replica executes fewer or more commands in a slot', () => {
    const less = watch(slotAgreement);
    less.execute(less.machine('a'), 0, ['x', 'y'], ['z']);
    less.execute(less.machine('b'), 0, ['x'], ['z']);
    expect(less.violations).toEqual(['slot 0: a executed 2 commands (x,y), b only 1']);
    const more = watch(slotAgreement);
    more.execute(more.machine('a'), 0, ['x'], ['z']);
    more.execute(more.machine('b'), 0, ['x', 'y']);
    expect(more.violations).toEqual(['slot 0, command 1: a executed nothing, b y']);
  });

  test('is violated by two log times for one slot', () => {
    const { violations, machine } = watch(slotAgreement);
    machine('a').apply({ op: 'x' }, { index: 0, time: 1 });
    machine('b').apply({ op: 'x' }, { index: 0, time: 2 });
    expect(violations).toHaveLength(1);
  });
});

describe('LogTime', () => {
  test('is violated by a command with a lower log time than its predecessor, also across a snapshot', () => {
    const { violations, machine } = watch(logTime);
    const a = machine('a');
    a.apply({ op: 'x' }, { index: 0, time: 5 });
    const b = machine('b');
    b.restore(a.snapshot());
    a.apply({ op: 'y' }, { index: 1, time: 5 });
    b.apply({ op: 'y' }, { index: 1, time: 4 });
    expect(violations).toEqual(['b executed y at log time 4, after command 0 at 5']);
  });
});

describe('PrefixExec', () => {
  test('holds for a replica that restores a snapshot and continues', () => {
    const { violations, machine, execute } = watch(prefixExec);
    const a = machine('a');
    execute(a, 0, ['x'], ['y']);
    const b = machine('b');
    b.restore(a.snapshot());
    execute(b, 2, ['z']);
    execute(a, 2, ['z']);
    expect(violations).toEqual([]);
  });

  test('is violated by a skipped command', () => {
    const { violations, machine, execute } = watch(prefixExec);
    execute(machine('a'), 0, ['x'], ['y'], ['z']);
    execute(machine('b'), 0, ['x']);
    execute(machine('c'), 0, ['x'], [], ['z']);
    expect(violations).toEqual(['after 2 commands the state of c is not that of the replica that first executed them']);
  });

  test('is violated by a slot executed after a later one', () => {
    const { violations, machine, execute } = watch(prefixExec);
    const a = machine('a');
    execute(a, 3, ['x']);
    execute(a, 2, ['y']);
    expect(violations).toEqual(['a executed slot 2 after slot 3']);
  });

  test('is violated by a snapshot that is not a prefix of the history', () => {
    const { violations, machine, execute } = watch(prefixExec);
    execute(machine('a'), 0, ['x'], ['y']);
    const stranger = watch(prefixExec).machine('s');
    stranger.apply({ op: 'z' }, { index: 0, time: 0 });
    machine('b').restore(stranger.snapshot());
    expect(violations).toHaveLength(1);
  });
});

describe('ExactlyOnce', () => {
  test('holds for commands acknowledged at their position, and for unknown outcomes whether or not the command was executed', () => {
    const { violations, observer, machine, execute, operation } = watch(exactlyOnce);
    const a = machine('a');
    execute(a, 0, ['x'], ['y']);
    observer.answered?.(operation('x', { outcome: 'done', result: 0 }));
    observer.answered?.(operation('y', { outcome: 'unknown' }));
    observer.answered?.(operation('z', { outcome: 'unknown' }));
    observer.answered?.(operation('u', { outcome: 'refused' }));
    machine('a', 2).restore(a.snapshot());
    observer.converged?.();
    expect(violations).toEqual([]);
  });

  test('is violated by a command executed twice', () => {
    const { violations, machine, execute } = watch(exactlyOnce);
    execute(machine('a'), 0, ['x'], ['x']);
    expect(violations).toEqual(['a executed x twice: as command 0 and as command 1']);
  });

  test('is violated by acknowledging a command that was not executed, or with the wrong position', () => {
    const { violations, observer, machine, execute, operation } = watch(exactlyOnce);
    execute(machine('a'), 0, ['x']);
    observer.answered?.(operation('x', { outcome: 'done', result: 5 }));
    observer.answered?.(operation('y', { outcome: 'done', result: 1 }));
    expect(violations).toEqual([
      'x was acknowledged as command 5, but executed as command 0',
      'y was acknowledged before any replica had executed it',
    ]);
  });

  test('is violated by a refused command that is executed, and by an acknowledged command that is lost', () => {
    const { violations, observer, machine, execute, operation } = watch(exactlyOnce);
    execute(machine('a'), 0, ['x'], ['y']);
    execute(machine('b'), 0, ['x']);
    observer.answered?.(operation('x', { outcome: 'refused', reason: 'queue full' }));
    observer.answered?.(operation('y', { outcome: 'done', result: 1 }));
    observer.converged?.();
    expect(violations).toEqual([
      'x was refused (queue full), and yet executed as command 0',
      'y was acknowledged, but is not in the final state of b',
    ]);
  });
});

describe('NoLateEffect', () => {
  /**
   * The outcome of x is unknown from 2000 ms on. y is called at `calledAt` and takes effect, and then x does. The log format may or may not
   * have `firstBallot`.
   */
  const late = (calledAt: number, firstBallot?: string): string[] => {
    const { violations, observer, machine, execute, operation } = watch(noLateEffect);
    observer.invoked?.(operation('x'));
    observer.answered?.(operation('x', { outcome: 'unknown', answeredAt: 2000, settledIn: 3000 }));
    observer.invoked?.(operation('y', { invokedAt: calledAt }));
    const a = machine('a');
    execute(a, 0, ['y'], ['x'], ['z']);
    for (const slot of [0, 1, 2]) observer.traced?.('a', { event: 'apply', slot, entry: { firstBallot } });
    return violations;
  };

  test('holds for a command that takes effect before its expiry, although its client got no result', () => {
    expect(late(6900, '1.a')).toEqual([]);
  });

  test('is violated by a command that takes effect after one that was called long after its client timed out', () => {
    expect(late(7100, '1.a')).toEqual(['a executed x, whose client received "unknown" at 2000 ms, after y, which was called at 7100 ms']);
  });

  test('is violated by a command that takes effect after a read has shown that it did not', () => {
    const { violations, observer, machine, execute, operation } = watch(noLateEffect);
    observer.invoked?.(operation('x'));
    observer.answered?.(operation('x', { outcome: 'unknown', answeredAt: 2000, settledIn: 3000 }));
    observer.answered?.(operation('r', { op: 'length', invokedAt: 7100, outcome: 'done', result: 0 }));
    execute(machine('a'), 0, ['x']);
    observer.traced?.('a', { event: 'apply', slot: 0, entry: { firstBallot: '1.a' } });
    expect(violations).toEqual(['a executed x, whose client received "unknown" at 2000 ms, after r, which was called at 7100 ms']);
  });

  test('ignores log formats in which commands do not expire', () => {
    expect(late(7100)).toEqual([]);
  });
});

describe('Linearizable', () => {
  test('holds for concurrent operations in any order', () => {
    const { violations, observer, machine, execute, operation } = watch(linearizableList);
    for (const id of ['x', 'y', 'r']) observer.invoked?.(operation(id));
    execute(machine('a'), 0, ['y'], ['x']);
    observer.answered?.(operation('x', { outcome: 'done', result: 1 }));
    observer.answered?.(operation('y', { outcome: 'done', result: 0 }));
    observer.answered?.(operation('r', { op: 'length', outcome: 'done', result: 0 }));
    expect(violations).toEqual([]);
  });

  test('is violated by a read that misses a write acknowledged before the read started', () => {
    const { violations, observer, machine, execute, operation } = watch(linearizableList);
    observer.invoked?.(operation('x'));
    execute(machine('a'), 0, ['x']);
    observer.answered?.(operation('x', { outcome: 'done', result: 0 }));
    observer.invoked?.(operation('r'));
    observer.answered?.(operation('r', { op: 'length', outcome: 'done', result: 0 }));
    expect(violations).toEqual(['r started after x was answered, but is ordered before it (at 0, not above 1)']);
  });

  test('is violated by an append that is ordered before an element that was already read', () => {
    const { violations, observer, machine, operation } = watch(linearizableList);
    const a = machine('a');
    observer.invoked?.(operation('x'));
    a.apply({ op: 'x' }, { index: 0, time: 0 });
    observer.invoked?.(operation('r'));
    observer.answered?.(operation('r', { op: 'length', outcome: 'done', result: 1 }));
    observer.invoked?.(operation('late'));
    observer.applied?.({ node: 'b', life: 1, slot: 0, time: 0, op: 'late', position: 0, digest: 0 });
    expect(violations).toHaveLength(1);
  });
});

describe('BoundedQueues', () => {
  test('is violated by a status sample in which a queue exceeds its limit', () => {
    const { violations, observer } = watch(boundedQueues(10));
    observer.sampled?.('a', { queue: 10, groups: {} });
    observer.sampled?.('b', { queue: 11, groups: {} });
    expect(violations).toEqual(['11 messages are queued at b; the limit is 10']);
  });
});
