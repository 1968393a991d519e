import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { WAIT_TIMEOUT_MS } from '../../support/probe.js';

const CORE = new URL('../../../packages/core/dist/index.js', import.meta.url).href;

/** Starts members with and without a budget, and a client, and prints their warnings about the budget. */
const program = (limitBytes: number): string => `
import { colocated, logger, MemoryNetwork, memoryBudget, memoryStorage, memoryTransport, replicated, silentLogger, startNode } from '${CORE}';
process.constrainedMemory = () => ${limitBytes};
const network = new MemoryNetwork();
const counter = replicated({ initial: { count: 0 }, commands: { add: (state) => ++state.count } });
const start = (self, ...parts) => {
  const warn = (message) => message.includes('memory budget') && console.log(self, message);
  return startNode({ self, cluster: colocated(['a', 'b']) }, memoryTransport(network), logger({ ...silentLogger, warn }), counter, ...parts);
};
const nodes = await Promise.all([start('a', memoryStorage()), start('b', memoryStorage(), memoryBudget(200e6)), start('client')]);
for (const node of nodes) await node.of(counter).add(undefined, { deadline: 60_000 });
process.exit();
`;

test.each([
  ['a limit of 1 GiB', 2 ** 30, [expect.stringMatching(/^a .* 1024 MiB .* Set SYNOD_MAXMEMORY=249mb/)]],
  ['no limit', 2 ** 64, []],
])('with %s, only a member without a budget warns, and only once', async (_, limitBytes, warnings) => {
  const args = ['--input-type=module', '--eval', program(limitBytes)];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: WAIT_TIMEOUT_MS });
  expect(stdout.split('\n').slice(0, -1)).toEqual(warnings);
});
