import { expect, test } from 'vitest';
import { replaySchedule } from '../simulator/src/explore/replay-schedule.js';
import type { Step } from '../simulator/src/explore/step.js';

test('a caller whose clock stalled does not time out before its deadline', async () => {
  const steps: readonly Step[] = [
    { do: 'call', node: 'outside', what: 'command', times: 1, apart: 0, deadline: 5000 },
    { do: 'wait', ms: 400 },
    { do: 'slow', node: 'outside', ms: 2000 },
    { do: 'lose disk', node: 'c' },
    { do: 'connect', among: [['a', 'b', 'c', 'outside']], but: [{ from: '*', to: 'b', frames: 0, beyond: 'held' }] },
    { do: 'call', node: 'b', besides: ['c', 'outside'], what: 'command', times: 1, apart: 0, deadline: 30_000 },
    { do: 'wait', ms: 1497 },
    { do: 'call', node: 'a', besides: ['outside'], what: 'other', times: 1, apart: 0, deadline: 2000 },
    { do: 'wait', ms: 1500 },
  ];
  expect(await replaySchedule({ protocol: 'register', nodes: 3, seed: 186_543, steps })).toBeUndefined();
});

test('a caller that receives the clock reading of a proposer late does not time out before its deadline', async () => {
  const steps: readonly Step[] = [
    { do: 'connect', among: [['b', 'a', 'outside']], but: [{ from: '*', to: 'outside', frames: 0, beyond: 'held', kind: 'clockIs' }] },
    { do: 'call', node: 'outside', what: 'other', times: 1, apart: 0, deadline: 2000 },
    { do: 'until', moment: 'take lacks', node: 'outside', within: 500 },
    { do: 'release', from: '*', to: 'outside', again: false },
    { do: 'connect', among: [['a', 'outside']], but: [] },
    { do: 'call', node: 'outside', what: 'command', times: 1, apart: 0, deadline: 300 },
  ];
  expect(await replaySchedule({ protocol: 'register', nodes: 2, seed: 26_055, steps })).toBeUndefined();
});

test('a register proposer whose clock stalled works correspondingly longer for a caller on another node', async () => {
  const steps: readonly Step[] = [
    { do: 'call', node: 'a', what: 'command', times: 1, apart: 0, deadline: 30_000 },
    { do: 'slow', node: 'a', ms: 3000 },
    { do: 'call', node: 'outside', what: 'command', times: 2, apart: 0, deadline: 2000 },
    { do: 'connect', among: [['a', 'outside']], but: [] },
    { do: 'wait', ms: 1497 },
    { do: 'wait', ms: 1000 },
    { do: 'call', node: 'a', besides: ['b', 'c', 'outside'], what: 'other', times: 2, apart: 0, deadline: 2000 },
  ];
  expect(await replaySchedule({ protocol: 'register', nodes: 3, seed: 438_546, steps })).toBeUndefined();
});

test('an old proposal of a coordinator sets log time back, as a stalled clock does', async () => {
  const all = [['a', 'b', 'c', 'd']];
  const steps: readonly Step[] = [
    { do: 'delay', nodes: ['d', 'c'], ms: 0.4 },
    { do: 'campaign', node: 'a', silence: 500, isolated: false },
    { do: 'heal' },
    { do: 'connect', among: all, but: [{ from: 'c', to: 'd', frames: 1, beyond: 'held' }] },
    { do: 'campaign', node: 'c', silence: 500, isolated: false, late: 'words' },
    { do: 'campaign', node: 'a', silence: 0, isolated: false },
    { do: 'connect', among: all, but: [{ from: 'b', to: '*', frames: 0, beyond: 'held' }] },
    { do: 'call', node: 'b', what: 'command', times: 1, apart: 0, deadline: 2000 },
    { do: 'crash', node: 'c', how: 'kill' },
    { do: 'wait', ms: 11_000 },
    { do: 'release', from: 'b', to: '*', again: false },
  ];
  expect(await replaySchedule({ protocol: 'fast-paxos', nodes: 4, seed: 106_241, steps })).toBeUndefined();
});
