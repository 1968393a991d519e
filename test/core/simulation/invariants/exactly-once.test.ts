import { exactlyOnce } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { watch } from './watched-replicas.js';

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
