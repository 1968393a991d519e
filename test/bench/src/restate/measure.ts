import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { killOnExit } from '../../../../packages/redis-store/dist/cluster/kill-on-exit.js';
import { lockedPackages } from '../cache.js';
import type { Point } from '../publish/results.js';
import type { Settings } from './main.js';

const SERVER = `@restatedev/restate-server-linux-${process.arch}`;

/**
 * Measures durable actors and Restate, and passes each round to `record`. Restate's server checks for updates at startup, and has no setting
 * against that, so everything runs in a network namespace that has only a loopback interface.
 */
export const measureRestate = async (
  settings: Omit<Settings, 'packages' | 'server' | 'version'>,
  record: (point: Point) => void,
): Promise<void> => {
  if (process.platform !== 'linux') throw new Error("it needs Linux, whose network namespaces keep Restate's update check offline");
  const packages = lockedPackages('restate');
  const { version } = JSON.parse(readFileSync(`${packages}/node_modules/${SERVER}/package.json`, 'utf8')) as { version: string };
  const server = `${packages}/node_modules/${SERVER}/bin/restate-server`;
  const program = [process.execPath, fileURLToPath(new URL('main.js', import.meta.url))];
  // All processes of a PID namespace end with the first one.
  const namespaces = [...(process.getuid?.() === 0 ? [] : ['--map-root-user']), '--net', '--pid', '--kill-child', '--mount-proc'];
  const argument = JSON.stringify({ ...settings, packages, server, version } satisfies Settings);
  const child = spawn('unshare', [...namespaces, 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...program, argument], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child, 'spawn');
  killOnExit(child);
  createInterface(child.stdout).on('line', (line) => record(JSON.parse(line)));
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(`it ended with code ${code}. It needs unshare, ip, and the permission to create namespaces`);
};
