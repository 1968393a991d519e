import { describe, expect, test } from 'vitest';
import { slotAgreement } from '../../../../packages/core/src/simulation/invariants/slot-agreement.js';
import { watch } from './watched-replicas.js';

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
