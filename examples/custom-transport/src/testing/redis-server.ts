import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Broker } from 'synod/core/testing';
import { freePorts } from './free-ports.ts';

/** Starts a `redis-server` on a free loopback port. A test can suspend, kill and restart it. */
export const startRedis = async (...args: string[]): Promise<Broker & { readonly url: string }> => {
  const [port] = await freePorts(1);
  let server: ChildProcess;
  const start = () =>
    new Promise<void>((resolve, reject) => {
      server = spawn('redis-server', ['--bind', '127.0.0.1', '--port', `${port}`, '--save', '', ...args]);
      server.stdout?.on('data', (text) => `${text}`.includes('Ready to accept') && resolve());
      server.once('error', reject).once('exit', () => reject(new Error('redis-server exited')));
    });
  await start();
  return {
    url: `redis://127.0.0.1:${port}`,
    async stall() {
      server.kill('SIGSTOP');
      return async () => void server.kill('SIGCONT');
    },
    async kill() {
      if (server.kill('SIGKILL')) await once(server, 'exit');
      return start;
    },
  };
};
