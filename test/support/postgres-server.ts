import { type ChildProcessByStdio, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';

/** Debian keeps the server's programs off the PATH, in a folder for each version. */
const DEBIAN_VERSIONS = '/usr/lib/postgresql';

export const findPostgresProgram = (name: 'initdb' | 'postgres'): string | undefined =>
  (existsSync(DEBIAN_VERSIONS) ? readdirSync(DEBIAN_VERSIONS) : [])
    .map((version) => join(DEBIAN_VERSIONS, version, 'bin', name))
    .find(existsSync) ?? findProgram(name);

/** PostgreSQL refuses to run as root. */
const unprivilegedUser = (): { uid: number; gid: number } | undefined => {
  const id = (flag: string): number => Number(execFileSync('id', [flag, 'nobody']));
  return process.getuid?.() === 0 ? { uid: id('-u'), gid: id('-g') } : undefined;
};

export interface PostgresServer {
  readonly url: string;
  /** Stops the server, and deletes its data. */
  stop(): Promise<void>;
}

/** Waits until the server logs `text`. Resolves to a function that ends it with `signal`, and deletes `directory`. */
const awaitReady = async (server: ChildProcessByStdio<null, null, Readable>, text: string, signal: NodeJS.Signals, directory: string) => {
  const exited = once(server, 'exit');
  let log = '';
  await new Promise<void>((resolve, reject) => {
    server.stderr.on('data', (data) => (log += data).includes(text) && resolve());
    exited.then(() => reject(new Error(`${server.spawnfile} exited: ${log}`)), reject);
  });
  server.stderr.removeAllListeners('data').resume();
  return async (): Promise<void> => {
    server.kill(signal);
    await exited;
    rmSync(directory, { recursive: true, force: true });
  };
};

/** Starts a PostgreSQL server with an empty database, on a free port of the loopback interface. */
export const startPostgres = async (): Promise<PostgresServer> => {
  const [initdb, postgres] = [findPostgresProgram('initdb'), findPostgresProgram('postgres')];
  if (initdb === undefined || postgres === undefined) throw new Error('PostgreSQL is not installed: apt-get install postgresql');
  const directory = mkdtempSync(join(tmpdir(), 'synod-postgres-'));
  const user = unprivilegedUser();
  if (user) chownSync(directory, user.uid, user.gid);
  const options = { ...user, cwd: directory };
  execFileSync(initdb, ['-D', directory, '--username=synod', '--auth=trust', '--encoding=UTF8', '--no-locale', '--no-sync'], options);
  const [port] = await freePorts(1);
  // No test cuts the power, so syncing would only cost time.
  const settings = [`port=${port}`, 'listen_addresses=127.0.0.1', 'unix_socket_directories=', 'fsync=off'];
  const server = spawn(postgres, ['-D', directory, ...settings.flatMap((setting) => ['-c', setting])], {
    ...options,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const stop = await awaitReady(server, 'ready to accept connections', 'SIGQUIT', directory);
  return { url: `postgres://synod@127.0.0.1:${port}/postgres`, stop };
};

/** Starts PgBouncer in front of the server at `url`, on a free port of the loopback interface. */
export const startPgBouncer = async (url: string, settings: Readonly<Record<string, string | number>>): Promise<PostgresServer> => {
  const pgbouncer = findProgram('pgbouncer');
  if (pgbouncer === undefined) throw new Error('PgBouncer is not installed: apt-get install pgbouncer');
  const directory = mkdtempSync(join(tmpdir(), 'synod-pgbouncer-'));
  const user = unprivilegedUser();
  if (user) chownSync(directory, user.uid, user.gid);
  const [port] = await freePorts(1);
  const all = { listen_addr: '127.0.0.1', listen_port: port, unix_socket_dir: '', auth_type: 'any', ...settings };
  const database = `postgres = host=127.0.0.1 port=${new URL(url).port} user=synod`;
  const lines = ['[databases]', database, '[pgbouncer]', ...Object.entries(all).map((entry) => entry.join(' = '))];
  writeFileSync(join(directory, 'pool.ini'), lines.join('\n'));
  const server = spawn(pgbouncer, ['pool.ini'], { ...user, cwd: directory, stdio: ['ignore', 'ignore', 'pipe'] });
  return { url: `postgres://synod@127.0.0.1:${port}/postgres`, stop: await awaitReady(server, 'process up', 'SIGKILL', directory) };
};
