import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { launcherIn } from '../support/launcher.js';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';

const PROGRAM = fileURLToPath(new URL('./connecting-program.mjs', import.meta.url));

const start = (processes: ProcessCluster, role: string, variables: NodeJS.ProcessEnv) =>
  processes.spawn(
    [process.execPath, launcherIn(processes.directory, PROGRAM), role],
    { SYNOD_OPERATOR: '127.0.0.1:0', ...variables },
    processes.directory,
  );

test.each(['tcp', 'zmq'])('over %s and without variables, a client finds a later server, and follows its restart', async (TRANSPORT) => {
  const processes = await ProcessCluster.open();
  const client = start(processes, 'client', { TRANSPORT });
  await client.prints('UNAVAILABLE');
  expect(client.output).toContain('0 signal handlers');
  for (const [total, signal] of [
    [2, 'SIGKILL'],
    [4, 'SIGTERM'],
  ] as const) {
    const offset = client.output.length;
    const server = start(processes, 'server', { TRANSPORT });
    await server.prints('has started');
    client.child.kill('SIGUSR2');
    await client.prints(/^(total \d|[A-Z_]+)$/m, offset);
    expect(client.output).toContain(`total ${total}`);
    await server.kill(signal);
  }
  expect(existsSync(join(processes.directory, '.synod/a.address'))).toBe(false);
  expect(await client.kill('SIGTERM')).toBe(0);
});

test("during a swap to NATS, a client works with the server's own variables", async () => {
  const processes = await ProcessCluster.open();
  const NATS_URL = (await runningNatsServer()).url;
  const variables = {
    TRANSPORT: 'swap',
    NATS_URL,
    SYNOD_NODE: 'a',
    SYNOD_DATA: 'data',
    SYNOD_PEERS: `a=127.0.0.1:${processes.peerPort('a')}`,
  };
  const client = start(processes, 'client', variables);
  await client.prints('UNAVAILABLE');
  await start(processes, 'server', variables).prints('has started');
  client.child.kill('SIGUSR2');
  await client.prints('total 2');
  expect(await client.kill('SIGTERM')).toBe(0);
});

test.each(['tcp', 'zmq', 'swap'])('over %s, a script exits after it stops a client that has reached no server', async (TRANSPORT) => {
  const processes = await ProcessCluster.open();
  const address = `127.0.0.1:${processes.peerPort('a')}`;
  const client = start(processes, 'client', { TRANSPORT, NATS_URL: address, SYNOD_PEERS: `a=${address}` });
  await client.prints('UNAVAILABLE');
  expect(await client.kill('SIGTERM')).toBe(0);
});

test('with `await using`, a client stops, and so does the node of runNode with its server, without hiding an error', async () => {
  const processes = await ProcessCluster.open();
  const main = launcherIn(processes.directory, fileURLToPath(new URL('./disposing-program.mjs', import.meta.url)));
  const program = processes.spawn([process.execPath, main], { SYNOD_OPERATOR: '127.0.0.1:0' }, processes.directory);
  expect(await program.ending()).toEqual([0, expect.stringContaining('total 2, listening: false, stopped,stopped')]);
});
