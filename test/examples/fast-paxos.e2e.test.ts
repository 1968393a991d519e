import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('the example reports at least four message delays for Multi-Paxos and two for Fast Paxos, which collides, and falls back without a node', async () => {
  const printed = await outputOf('fast-paxos');
  const row = (name: string): string[] =>
    printed
      .split('\n')
      .find((line) => line.includes(`│ ${name} `))
      ?.split('│')
      .map((cell) => cell.trim())
      .slice(2, -1) ?? [];
  const ms = expect.stringMatching(/^\d+$/);
  // The example measures real time, to which a busy machine adds delays. `docs/choose-a-protocol.slow.test.ts` checks the exact counts.
  const atLeast = (delays: number) => expect.toSatisfy((cell: string) => Number(cell) >= delays);
  expect([row('Multi-Paxos'), row('Fast Paxos')]).toEqual([
    [atLeast(4), ms, ms, "'0 of 9'", atLeast(4), 'false', `'{"classic":1}'`],
    [atLeast(2), ms, ms, expect.stringMatching(/^'[1-9] of 9'$/), atLeast(4), 'false', `'{"classic":1,"fast":0}'`],
  ]);
});
