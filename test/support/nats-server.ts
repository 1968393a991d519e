import { type ChildProcess, spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { findNatsServer, HOW_TO_GET_NATS_SERVER } from '../../packages/redis-store/src/cluster/find-program.js';
import { directory, freePorts } from './machine.js';
import { WAIT_TIMEOUT_MS } from './probe.js';

/** A NATS server on a loopback port, which is killed when the test ends. */
export interface NatsServer {
  readonly url: string;
  readonly port: number;
  /** Starts or restarts the server on its port. The configuration defaults to the previous one. */
  start(configuration?: string): Promise<void>;
  /** Signals the running server to load a new configuration. */
  reload(configuration: string): Promise<void>;
  kill(): Promise<void>;
  /** Suspends the process. Its connections stay open. */
  pause(): void;
  resume(): void;
  /** Makes the server refuse new connections, and announce its shutdown to its clients. */
  enterLameDuckMode(): void;
}

/** Resolves once the server accepts connections. */
const ready = (server: ChildProcess): Promise<void> =>
  new Promise((resolve, reject) => {
    let log = '';
    const timer = setTimeout(() => reject(new Error(`nats-server was not ready within ${WAIT_TIMEOUT_MS} ms:\n${log}`)), WAIT_TIMEOUT_MS);
    server.stderr!.setEncoding('utf8').on('data', (text: string) => {
      log = (log + text).slice(-10_000);
      if (!log.includes('Server is ready')) return;
      clearTimeout(timer);
      resolve();
    });
    server.once('error', reject);
    server.once('exit', (code) => {
      clearTimeout(timer);
      reject(new Error(`nats-server ended with ${code}:\n${log}`));
    });
  });

/** Prepares a server on `port` without starting it. */
const natsServerAt = async (port: number, configuration = ''): Promise<NatsServer> => {
  const binary = findNatsServer();
  if (binary === undefined) throw new Error(`nats-server is not on this machine, and some tests need it: ${HOW_TO_GET_NATS_SERVER}`);
  const file = join(await directory(), 'nats.conf');
  let current = configuration;
  let running: ChildProcess | undefined;
  const kill = async (): Promise<void> => {
    const server = running;
    running = undefined;
    if (server === undefined || server.exitCode !== null || server.signalCode !== null) return;
    // Wait for `close` rather than `exit`, so that the pipe is closed too.
    const closed = new Promise((done) => server.once('close', done));
    server.kill('SIGKILL');
    await closed;
  };
  const configure = (next: string): Promise<void> => {
    current = next;
    return writeFile(file, `listen: "127.0.0.1:${port}"\n${current}\n`);
  };
  onTestFinished(kill);
  return {
    url: `nats://127.0.0.1:${port}`,
    port,
    async start(next = current) {
      await configure(next);
      running = spawn(binary, ['-c', file], { stdio: ['ignore', 'ignore', 'pipe'] });
      await ready(running);
    },
    async reload(next) {
      await configure(next);
      running!.kill('SIGHUP');
    },
    kill,
    pause: () => void running!.kill('SIGSTOP'),
    resume: () => void running!.kill('SIGCONT'),
    enterLameDuckMode: () => void running!.kill('SIGUSR2'),
  };
};

/** Prepares a server on a free port without starting it. */
export const natsServer = async (configuration = ''): Promise<NatsServer> => {
  const [port] = (await freePorts(1)) as [number];
  return natsServerAt(port, configuration);
};

export const runningNatsServer = async (configuration = ''): Promise<NatsServer> => {
  const server = await natsServer(configuration);
  await server.start();
  return server;
};

/** Starts `count` servers that form a NATS cluster. */
export const runningNatsCluster = async (count: number, configuration = ''): Promise<NatsServer[]> => {
  const ports = await freePorts(2 * count);
  const routes = ports.slice(count);
  const servers = await Promise.all(
    ports.slice(0, count).map((port, i) =>
      natsServerAt(
        port,
        `server_name: "s${i}"
         ${configuration}
         cluster { name: test, listen: "127.0.0.1:${routes[i]}", routes: [${routes.map((route) => `"nats://127.0.0.1:${route}"`).join(', ')}] }`,
      ),
    ),
  );
  await Promise.all(servers.map((server) => server.start()));
  return servers;
};
