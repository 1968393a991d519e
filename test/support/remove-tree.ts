import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** Removes a large directory, such as an installation. For tens of thousands of files, Node's `rm` needs many seconds of CPU time. */
export const removeTree = async (directory: string): Promise<void> => {
  await promisify(execFile)('rm', ['-rf', '--', directory]);
};
