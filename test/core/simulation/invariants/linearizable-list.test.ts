import { linearizableList } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { watch } from './watched-replicas.js';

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
    observer.applied?.({ node: 'b', incarnation: 1, slot: 0, time: 0, op: 'late', position: 0, digest: 0 });
    expect(violations).toHaveLength(1);
  });
});
