import { test } from 'vitest';
import { run } from '../support/machine.js';
import { FILLING } from './filling.js';

test('a node whose heap is nearly full refuses commands that add data, and keeps serving reads and removals', async () => {
  const program = run(FILLING, '--max-old-space-size=64');
  await program.said('OVERLOADED');
  await program.said('reads continue');
  await program.said('there is room again');
});
