import { spawn } from 'node:child_process';
import dns from 'node:dns/promises';
import { once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { connect } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { dial } from '../../packages/transport-tcp/src/dial.js';

// Patch Node's own module, because `vi.mock` does not apply to the built packages.
vi.spyOn(dns, 'lookup').mockResolvedValue(['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 })) as never);
syncBuiltinESMExports();

const LISTENER = `
const server = require('node:net').createServer().listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => console.log(server.address().port));
`;

test.runIf(process.platform === 'linux')(
  'a host that takes a second to accept is reached, although its other address refuses connections',
  async () => {
    const listener = spawn(process.execPath, ['--eval', LISTENER], { stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void listener.kill('SIGKILL'));
    const port = Number(String((await once(listener.stdout, 'data'))[0]));
    // The kernel drops SYN packets while the backlog is full, and retransmits them after a second.
    listener.kill('SIGSTOP');
    const queue = Array.from({ length: 4 }, () => connect(port, '127.0.0.1').on('error', () => {}));
    await Promise.all(queue.slice(0, 2).map((socket) => once(socket, 'connect')));
    let isResumed = false;
    const far = dial({ host: 'far.test', port }, 'plaintext');
    onTestFinished(() => void [far, ...queue].map((socket) => socket.destroy()));
    setTimeout(() => {
      isResumed = listener.kill('SIGCONT');
    }, 300);
    await once(far, 'connect');
    expect(far.remoteAddress).toBe('127.0.0.1');
    expect(isResumed).toBe(true);
  },
);
