import { expect, test } from 'vitest';
import { play } from '../simulator/src/play.js';

test('the transcript of a walk marks the start of each step', () => {
  const lines: string[] = [];
  const steps = [
    { do: 'crash', node: 'b', how: 'kill' },
    { do: 'start', node: 'b' },
  ] as const;
  const { verdict } = play({ protocol: 'multi-paxos', nodes: 3, seed: 1, steps: [...steps] }, (line) => void lines.push(line.slice(12)));
  expect(verdict).toEqual({ verdict: 'passed' });
  const reported = lines.filter((line) => /STEP|CRASH|BOOT \(incarnation 2/.test(line)).map((line) => line.replace(/ +/g, ' '));
  expect(reported).toEqual([
    '* STEP 1: b is killed',
    'b CRASH (kill)',
    '* STEP 2: b starts',
    'b BOOT (incarnation 2)',
    '* STEP: all faults end, and every node answers',
  ]);
});
