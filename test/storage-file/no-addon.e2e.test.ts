import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const built = new URL('../../packages/storage-file/dist/index.js', import.meta.url).href;

/** Has no addon, as on Alpine: its import fails. */
const HOOK = `export const resolve = (name, context, next) => {
  if (name === 'fs-native-extensions') throw new Error('no binary');
  return next(name, context);
};`;

/** Locks a directory twice and once more when it is free, and tells what came of it. */
const program = (directory: string): string => `
  import { register } from 'node:module';
  import { readdirSync } from 'node:fs';
  register('data:text/javascript,' + encodeURIComponent(${JSON.stringify(HOOK)}));
  const { NodeDisk } = await import(${JSON.stringify(built)});
  const lock = (disk) => new Promise((tell) => disk.lock().subscribe({ next: tell, error: (error) => tell(error.code) }));
  const [first, second] = [new NodeDisk(${JSON.stringify(directory)}), new NodeDisk(${JSON.stringify(directory)})];
  const told = [await lock(first), await lock(second)];
  await new Promise((complete) => first.unlock().subscribe({ complete }));
  console.log(JSON.stringify([...told, await lock(second), readdirSync(${JSON.stringify(directory)})]));
`;

test('without the addon’s binary, SQLite locks the directory, or locking fails with NO_LOCK', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-no-addon-'));
  try {
    const { stdout } = await promisify(execFile)(process.execPath, ['--no-warnings', '--input-type=module', '-e', program(directory)]);
    const hasSqlite = process.getBuiltinModule('node:sqlite') !== undefined;
    expect(JSON.parse(stdout)).toEqual(hasSqlite ? [true, false, true, ['LOCK']] : ['NO_LOCK', 'NO_LOCK', 'NO_LOCK', []]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
