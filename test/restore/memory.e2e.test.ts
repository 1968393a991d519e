import { test } from 'vitest';
import { run } from '../support/machine.js';
import { FILLING } from './filling.js';

test('a node whose heap is nearly full refuses commands that add data, and keeps serving reads and removals', async () => {
  const program = run(FILLING, '--max-old-space-size=64');
  await program.printed('OVERLOADED');
  await program.printed('reads continue');
  await program.printed('there is room again');
});
