import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { directory } from '../support/machine.js';

test('a thread injects async services, is the only one to open the directory, and deactivates its services', async () => {
  const folder = await directory();
  const program = fileURLToPath(new URL('injected-life.js', import.meta.url));
  const env = { ...process.env, DATA: join(folder, 'data') };
  const { stdout } = await promisify(execFile)(process.execPath, [program], { env, timeout: 120_000 });
  expect(stdout).toBe('9\n');
  expect(await readFile(join(folder, 'journal'), 'utf8')).toBe('opened in thread\ndeactivated in thread\ndeactivated in main\n');
});
