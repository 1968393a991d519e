import { describe, expect, test } from 'vitest';
import { prefixExec } from '../../../packages/core/src/simulation/invariants/prefix-exec.js';
import { watch } from './invariants/watched-replicas.js';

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
