import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { directory } from '../support/machine.js';
import { called } from './command.js';

const PROGRAM = fileURLToPath(new URL('endless-node.mjs', import.meta.url));

test('a process that hangs in an endless command is back in service by following synod why', async () => {
  const data = await directory();
  const start = (...args: string[]) => {
    const child = spawn(process.execPath, [PROGRAM, data, ...args], { stdio: ['ignore', 'pipe', 'ignore'] });
    const exited = once(child, 'exit');
    const kill = async (): Promise<void> => {
      child.kill('SIGKILL');
      await exited;
    };
    onTestFinished(kill);
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    const lineWith = async (prefix: string): Promise<string> => {
      for (let line = await lines.next(); !line.done; line = await lines.next())
        if (line.value.startsWith(prefix)) return line.value.slice(prefix.length);
      throw new Error(`the node ended before it printed ${prefix}`);
    };
    return { kill, lineWith };
  };
  for (const args of [['poison'], [], []]) {
    const hanging = start(...args);
    await hanging.lineWith('looping');
    await hanging.kill();
  }

  const node = start();
  const at = await node.lineWith('http://');
  await expect.poll(async () => (await called('why', '--at', at)).out).toContain('died or hung');
  const why = await called('why', '--at', at);
  expect(why).toMatchObject({ exit: 1, out: expect.stringMatching(/^1\. Node a .* slot \d+ of group counter.*\["countTo", -1\]/) });
  const [, advice = ''] = /"synod (skip [^"]+)"/.exec(why.out) ?? [];
  expect(await called('skip', 'next', '--at', at)).toMatchObject({ exit: 2 });
  expect(await called('skip', '99999', '--at', at, '--yes')).toMatchObject({ exit: 1, errors: expect.stringContaining('no node') });
  expect(await called(...advice.split(' '), '--at', at, '--yes')).toMatchObject({ exit: 0, out: expect.stringContaining('was skipped') });
  expect(await node.lineWith('total ')).toBe('5');
});
