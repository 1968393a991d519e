import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('three processes over TCP increment a counter, and continue when one is killed', async () => {
  expect(await outputOf('ring-paxos')).toMatch(/node a adds 1: 1\n.*node b adds 10: 11\n.*node c is killed.*\n.*node a adds 100: 111\n$/);
});
