import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NODE_FLAGS } from '../../packages/redis-store/src/cluster/node-flags.js';
import { built, Workshop } from './support/program.js';

const VALUE = 'x'.repeat(1_000_000);

let workshop: Workshop;

beforeEach(async () => {
  workshop = await Workshop.open();
});

afterEach(() => workshop.close());

/** Writes values of 1 MB to three keys, again and again; how many were answered. */
const overwrite = async (port: number, times: number): Promise<number> => {
  const socket = connect(port, '127.0.0.1');
  const closed = once(socket, 'close').then(() => undefined);
  let written = 0;
  for (; written < times; written++) {
    socket.write(`*3\r\n$3\r\nSET\r\n$4\r\nkey${written % 3}\r\n$${VALUE.length}\r\n${VALUE}\r\n`);
    if ((await Promise.race([once(socket, 'data'), closed])) === undefined) break;
  }
  socket.destroy();
  return written;
};

test.runIf(process.platform === 'linux')('a store of 3 MB lives in 640 MB, however much is written to it', async () => {
  const [redis, , , address] = workshop.ports as [number, number, number, number];
  const nodes = [{ id: 'a', address: `tcp://127.0.0.1:${address}`, redis: `127.0.0.1:${redis}` }];
  const file = workshop.write('one.json', { nodes });
  const command = `ulimit -d ${640 * 1024} && exec "$0" "$@"`;
  const node = spawn('sh', ['-c', command, process.execPath, ...NODE_FLAGS, built('main.js'), '--node', 'a', '--config', file]);
  try {
    let output = '';
    node.stdout.on('data', (text) => (output += text));
    // The node may be elected before or after it opens its Redis port.
    for (const line of ['leads', 'Redis on']) await expect.poll(() => output).toContain(line);
    expect(await overwrite(redis, 700)).toBe(700);
    expect(node.exitCode).toBeNull();
  } finally {
    node.kill('SIGKILL');
  }
});
