import { describe, expect, test } from 'vitest';
import { logTime } from '../../../../packages/core/src/simulation/invariants/log-time-monotone.js';
import { watch } from './watched-replicas.js';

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
