import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { buildOnce } from '../support/build-once.js';

const SCRIPT = fileURLToPath(new URL('../../scripts/playground.js', import.meta.url));

/** Returns the folder of the playground's static files. */
export const builtPlayground = (): Promise<string> =>
  buildOnce('playground', (directory) => promisify(execFile)(process.execPath, [SCRIPT, '--build', directory]));
