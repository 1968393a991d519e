import { describe, expect, test } from 'vitest';
import { prefixExec } from '../../../../packages/core/src/simulation/invariants/prefix-exec.js';
import { watch } from './watched-replicas.js';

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
