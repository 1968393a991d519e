import { expect, onTestFinished, test, vi } from 'vitest';
import { outputOf } from './run-example.js';

test('the example reports at least four message delays for Multi-Paxos and two for Fast Paxos, which collides, and falls back without two nodes', async () => {
  const printed = await outputOf('fast-paxos-plugin/latency/main.ts');
  const row = (name: string): string[] =>
    printed
      .split('\n')
      .find((line) => line.includes(`│ ${name} `))
      ?.split('│')
      .map((cell) => cell.trim())
      .slice(2, -1) ?? [];
  const ms = expect.stringMatching(/^\d+$/);
  // The example measures real time, to which a busy machine adds delays. The next test checks the exact counts.
  const atLeast = (delays: number) => expect.toSatisfy((cell: string) => Number(cell) >= delays);
  expect([row('Multi-Paxos'), row('Fast Paxos')]).toEqual([
    [atLeast(4), ms, ms, "'0 of 9'", atLeast(4), 'false', `'{"classic":2}'`],
    [atLeast(2), ms, ms, expect.stringMatching(/^'[1-9] of 9'$/), atLeast(4), 'false', `'{"classic":2,"fast":1}'`],
  ]);
});

test('in virtual time, the example reports exactly four and two message delays, and four without two nodes', async () => {
  // The packages capture some timer functions when they load, so this file imports none before this call.
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const table = vi.spyOn(console, 'table').mockReturnValue();
  let isRunning = true;
  const advance = async (): Promise<void> => {
    while (isRunning) await vi.advanceTimersToNextTimerAsync();
  };
  await Promise.all([import('../../examples/fast-paxos-plugin/src/latency/main.js').finally(() => (isRunning = false)), advance()]);
  expect(table.mock.calls[0]?.[0]).toMatchObject({
    'Multi-Paxos': { 'message delays': 4, 'two nodes stopped, delays': 4 },
    'Fast Paxos': { 'message delays': 2, 'two nodes stopped, delays': 4 },
  });
});
