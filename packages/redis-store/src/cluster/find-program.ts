import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Directories in which packages install programs, but which are not on every user's PATH. */
const EXTRA_SEARCH_PATHS = ['/usr/sbin', '/usr/local/bin', '/usr/local/sbin', '/opt/homebrew/bin'];

export const isExecutable = (path: string): boolean => {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
};

/** Returns the path of a program on this machine, or undefined if it is not installed. */
export const findProgram = (name: string): string | undefined => {
  // The other extensions in PATHEXT belong to scripts, which `spawn` refuses without a shell.
  const file = process.platform === 'win32' ? `${name}.exe` : name;
  return [...(process.env.PATH ?? '').split(delimiter), ...EXTRA_SEARCH_PATHS].map((directory) => join(directory, file)).find(isExecutable);
};

export const findNatsServer = (): string | undefined => findProgram('nats-server');

export const HOW_TO_GET_NATS_SERVER =
  'apt-get install nats-server, brew install nats-server, dnf install nats-server, or a release from https://github.com/nats-io/nats-server/releases put on the PATH';
