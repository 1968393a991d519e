import { test } from 'vitest';
import { run } from '../support/machine.js';
import { FILLING } from './filling.js';

test('a node whose heap is nearly full refuses what adds to it, and goes on with the rest, before the process ends', async () => {
  const program = run(FILLING, '--max-old-space-size=64');
  await program.said('OVERLOADED');
  await program.said('reads go on');
  await program.said('there is room again');
});
