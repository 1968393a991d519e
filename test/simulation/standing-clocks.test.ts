import { expect, test } from 'vitest';
import { played } from '../simulator/src/explore/played.js';
import type { Step } from '../simulator/src/explore/step.js';

test('a caller whose clock stood still may be told early that nothing happened, and that is true', async () => {
  const steps: readonly Step[] = [
    { do: 'ask', node: 'outside', what: 'command', times: 1, apart: 0, deadline: 5000 },
    { do: 'pass', ms: 400 },
    { do: 'slow', node: 'outside', ms: 2000 },
    { do: 'lose disk', node: 'c' },
    { do: 'hear', among: [['a', 'b', 'c', 'outside']], but: [{ from: '*', to: 'b', frames: 0, beyond: 'held' }] },
    { do: 'ask', node: 'b', besides: ['c', 'outside'], what: 'command', times: 1, apart: 0, deadline: 30_000 },
    { do: 'pass', ms: 1497 },
    { do: 'ask', node: 'a', besides: ['outside'], what: 'other', times: 1, apart: 0, deadline: 2000 },
    { do: 'pass', ms: 1500 },
  ];
  expect(await played({ protocol: 'register', nodes: 3, seed: 186_543, steps })).toBeUndefined();
});

test('a proposer of registers whose clock stood still works that much longer for a caller on another node', async () => {
  const steps: readonly Step[] = [
    { do: 'ask', node: 'a', what: 'command', times: 1, apart: 0, deadline: 30_000 },
    { do: 'slow', node: 'a', ms: 3000 },
    { do: 'ask', node: 'outside', what: 'command', times: 2, apart: 0, deadline: 2000 },
    { do: 'hear', among: [['a', 'outside']], but: [] },
    { do: 'pass', ms: 1497 },
    { do: 'pass', ms: 1000 },
    { do: 'ask', node: 'a', besides: ['b', 'c', 'outside'], what: 'other', times: 2, apart: 0, deadline: 2000 },
  ];
  expect(await played({ protocol: 'register', nodes: 3, seed: 438_546, steps })).toBeUndefined();
});
