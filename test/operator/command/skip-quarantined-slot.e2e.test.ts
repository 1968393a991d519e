import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { called } from '../command.js';

const PROGRAM = fileURLToPath(new URL('../endless-node.mjs', import.meta.url));

test.each([
  ['hangs', 'block', 'main'],
  ['runs out of memory in a thread', 'allocate', 'threads'],
])('a process that %s is back in service by following synod why', async (_, fault, where) => {
  const data = await directory();
  const start = (...args: string[]) => {
    const child = spawn(process.execPath, ['--max-old-space-size=128', PROGRAM, data, where, ...args], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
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
    return { kill, lineWith, exited };
  };
  for (const args of [[fault], [], []]) {
    const hanging = start(...args);
    const at = args.length > 0 ? await hanging.lineWith('http://') : undefined;
    await hanging.lineWith('stuck');
    if (at !== undefined && fault === 'block') expect((await called('why', '--at', at)).errors).toContain('kill and restart the node');
    await (fault === 'block' ? hanging.kill() : hanging.exited);
  }

  const node = start();
  const at = await node.lineWith('http://');
  // The node's own log message about the quarantine can appear before the diagnosis, which needs the status of the worker thread.
  await expect.poll(async () => (await called('why', '--at', at)).out).toMatch(/^1\. Node a repeatedly died or hung/);
  const why = await called('why', '--at', at);
  expect(why).toMatchObject({ exit: 1, out: expect.stringMatching(/^1\. Node a .* slot \d+ of group counter.*; 1: spin, \d+ bytes/) });
  const [, advice = ''] = /"synod (skip [^"]+)"/.exec(why.out) ?? [];
  expect(await called('skip', 'next', '--at', at)).toMatchObject({ exit: 2 });
  expect(await called('skip', '99999', '--at', at, '--yes')).toMatchObject({
    exit: 1,
    errors: expect.stringContaining('none of the queried nodes'),
  });
  const skip = (command: string) => called(...advice.split(' '), '--command', command, '--at', at, '--yes');
  expect(await skip('last')).toMatchObject({ exit: 2 });
  expect((await skip('3')).errors).toContain('only the commands 0 to 2');
  expect(await skip('1')).toMatchObject({ exit: 0, out: expect.stringContaining('counter was skipped') });
  expect(await node.lineWith('total ')).toBe('111');
});
