import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checker, runChecker } from '../support/checkers.js';
import { directory } from '../support/machine.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { FOLDER } from './support/files.js';

/** Runs `systemd-analyze verify` on copies of the units, whose programs are replaced by one that exists on this machine. */
const verify = async (edit: (text: string) => string) => {
  const copies = await directory();
  for (const name of readdirSync(`${FOLDER}systemd`)) {
    const text = readFileSync(`${FOLDER}systemd/${name}`, 'utf8').replace(/^ExecStart=\S+/m, `ExecStart=${process.execPath}`);
    writeFileSync(join(copies, name), edit(text));
  }
  const units = ['synod@a.service', 'synod-backup.service', 'synod-backup.timer'].map((name) => join(copies, name));
  const [code, output] = runChecker('systemd-analyze', 'verify', '--man=no', ...units);
  // An unknown setting causes only a warning. Warnings about the machine's own units are irrelevant.
  return { code, warnings: output.split('\n').filter((line) => line.includes('synod')) };
};

test('systemd-analyze accepts the units, and would notice a misspelt setting', async () => {
  expect(await verify((text) => text)).toEqual({ code: 0, warnings: [] });
  expect((await verify((text) => text.replace('WatchdogSec=', 'WatchdogSecs='))).warnings.join()).toContain('WatchdogSecs');
});

/** Stands in for systemd: prints each datagram that arrives at the socket in its argument. Node.js has no such sockets. */
const NOTIFY_LISTENER = `
import socket, sys
server = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
server.bind(sys.argv[1])
print('listening', flush=True)
while True:
    message = server.recv(4096).decode()
    if message != 'BARRIER=1': print(message, flush=True)
`;

test('a node of the store reports its start to systemd, feeds the watchdog, and still stops cleanly', async () => {
  checker('systemd-notify');
  const cluster = await ProcessCluster.open({ ids: ['a'] });
  const socket = join(cluster.directory, 'notify');
  const systemd = cluster.spawn(['python3', '-c', NOTIFY_LISTENER, socket]);
  await systemd.prints('listening');
  const environment = { NOTIFY_SOCKET: socket, WATCHDOG_USEC: '2000000' };
  const node = cluster.programWith(environment, 'command.js', 'node', '--config', cluster.configFile, '--node', 'a');
  await systemd.prints(/^listening\nREADY=1\nWATCHDOG=1\nWATCHDOG=1\n/);
  await node.prints('Redis on');
  // The output closes only when the relay has exited too.
  expect(await node.kill('SIGTERM')).toBe(0);
});
