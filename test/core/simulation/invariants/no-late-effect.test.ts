import { describe, expect, test } from 'vitest';
import { noLateEffect } from '../../../../packages/core/src/simulation/invariants/no-late-effect.js';
import { watch } from './watched-replicas.js';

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
