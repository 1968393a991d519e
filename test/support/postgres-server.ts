import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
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
  const exited = once(server, 'exit');
  let log = '';
  await new Promise<void>((resolve, reject) => {
    server.stderr.on('data', (text) => (log += text).includes('ready to accept connections') && resolve());
    exited.then(() => reject(new Error(`PostgreSQL exited: ${log}`)), reject);
  });
  server.stderr.removeAllListeners('data').resume();
  return {
    url: `postgres://synod@127.0.0.1:${port}/postgres`,
    async stop() {
      server.kill('SIGQUIT');
      await exited;
      rmSync(directory, { recursive: true, force: true });
    },
  };
};
