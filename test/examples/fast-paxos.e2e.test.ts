import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const PROGRAM = fileURLToPath(new URL('../../examples/fast-paxos/dist/main.js', import.meta.url));

test('the example counts four message delays by Multi-Paxos and two by Fast Paxos, which collides, and goes on as four without a node', async () => {
  let printed = '';
  const row = (name: string): string[] =>
    printed
      .split('\n')
      .find((line) => line.includes(`│ ${name} `))
      ?.split('│')
      .map((cell) => cell.trim())
      .slice(2, -1) ?? [];
  const ms = expect.stringMatching(/^\d+$/);
  const printedRows = async () => {
    printed = (await promisify(execFile)(process.execPath, [PROGRAM])).stdout;
    return [row('Multi-Paxos'), row('Fast Paxos')];
  };
  // The example measures time. A busy machine can only add delays, so one run with the expected counts is enough.
  await expect.poll(printedRows).toEqual([
    ['4', ms, ms, "'0 of 9'", '4', 'false', `'{"classic":1}'`],
    ['2', ms, ms, expect.stringMatching(/^'[1-9] of 9'$/), '4', 'false', `'{"classic":1,"fast":0}'`],
  ]);
});
