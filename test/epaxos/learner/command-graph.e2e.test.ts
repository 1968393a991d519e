import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { NO_OP } from '../../../packages/epaxos/src/command.js';
import { CommandGraph } from '../../../packages/epaxos/src/learner/command-graph.js';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

test('the graph retains no memory for executed commands, even if several waited for the same decision', () => {
  const graph = new CommandGraph(3);
  let executed = 0;
  /** Decides three commands in reverse dependency order: the third depends on the first, and the second on both. */
  const three = (before: number): void => {
    const decide = (owner: number, ...dependencies: number[]): void =>
      graph.addDecision(3 * before + owner, { command: NO_OP, dependencies }, () => executed++);
    decide(1, before + 1, before, before + 1);
    decide(2, before + 1, before, before);
    decide(0, before, before, before);
  };
  const bytesAfter = (from: number, to: number): number => {
    for (let before = from; before < to; before++) three(before);
    collect();
    return process.memoryUsage().heapUsed;
  };
  const used = bytesAfter(0, 1000);
  expect(bytesAfter(1000, 101_000) - used).toBeLessThan(2 ** 22);
  expect(executed).toBe(303_000);
});
