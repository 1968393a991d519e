import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface, type Interface } from 'node:readline';
import { promisify } from 'node:util';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { directory } from '../support/machine.js';

/** Without the addon, as on Alpine, in Bun or in a bundle, SQLite locks the directory. It comes with Node from 22.13 on. */
const built = new URL('../../packages/storage-file/dist/index.js', import.meta.url).href;
const run = promisify(execFile);
let node = process.execPath;

beforeAll(async () => {
  if (process.getBuiltinModule('node:sqlite') !== undefined) return;
  const place = await mkdtemp(join(tmpdir(), 'synod-node-'));
  await run('npm', ['install', '--prefix', place, '--no-audit', '--no-fund', 'node@22'], { cwd: place });
  node = join(place, 'node_modules/node/bin/node');
  return () => rm(place, { recursive: true });
});

const WITHOUT_ADDON = `
  const { register } = await import('node:module');
  register('data:text/javascript,' + encodeURIComponent(\`export const resolve = (name, context, next) => {
    if (name === 'fs-native-extensions') throw new Error('no binary');
    return next(name, context);
  }\`));`;

const BEGINNING = `
  const { cpSync, closeSync, openSync, readFileSync } = await import('node:fs');
  const { FileStorage, NodeDisk, fileCopy } = await import(${JSON.stringify(built)});
  const done = (from) => new Promise((next, error) => from.subscribe({ next, error, complete: next }));
  const [directory] = process.argv.slice(1);`;

/** What locks the directory as earlier versions do without the addon, which open and close the file first. */
const EARLIER = `
  const { closeSync, openSync } = await import('node:fs');
  const { DatabaseSync } = await import('node:sqlite');
  const path = process.argv[1] + '/LOCK';
  closeSync(openSync(path, 'a', 0o600));
  const database = new DatabaseSync(path);
  try {
    database.exec('PRAGMA journal_mode = MEMORY; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE');
    console.log(true);
  } catch (error) {
    console.log(error.message === 'database is locked' ? false : error.message);
  }`;

/** Unlocks before it exits: otherwise its lock keeper outlives it, and may still hold the lock when the next program starts. */
const LATER = `${BEGINNING}
  const disk = new NodeDisk(directory);
  const isLocked = await done(disk.lock());
  if (isLocked) await done(disk.unlock());
  console.log(isLocked);
  process.exit();`;

const program = (text: string, place: string): string[] => ['--no-warnings', '--input-type=module', '-e', text, place];

/** Whether another process gets the directory: with the addon, without it, and an earlier version without it. */
const othersGet = async (place: string): Promise<readonly string[]> => {
  const said: string[] = [];
  for (const text of [LATER, WITHOUT_ADDON + LATER, EARLIER]) said.push((await run(node, program(text, place))).stdout.trim());
  return said;
};

interface Holder {
  readonly process: ChildProcess;
  readonly lines: Interface;
  /** Has it run this, and resolves to what comes of it. */
  does(text: string): Promise<string>;
}

/** A process without the addon that has a storage open in the directory, and does what it is told. */
const holder = async (place: string, before = ''): Promise<Holder> => {
  const text = `${WITHOUT_ADDON} ${BEGINNING} ${before}
    const { createInterface } = await import('node:readline');
    const disk = new NodeDisk(directory);
    const storage = new FileStorage(disk, { segmentBytes: 1 << 16 });
    await done(storage.open({ cluster: 'c', node: 'a', newGeneration: 'g' }));
    const told = { storage, done, fileCopy, NodeDisk, directory, cpSync, closeSync, openSync, readFileSync, FileStorage };
    console.log('open');
    for await (const line of createInterface(process.stdin)) {
      const act = new Function(...Object.keys(told), 'return (async () => ' + line + ')()');
      console.log(await act(...Object.values(told)).then(String, ({ code }) => code));
    }`;
  const child = spawn(node, program(text, place), { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const lines = createInterface(child.stdout);
  const next = (): Promise<string> => new Promise((resolve) => lines.once('line', resolve));
  expect(await next()).toBe('open');
  return {
    process: child,
    lines,
    does: (act) => {
      const said = next();
      child.stdin.write(`${act}\n`);
      return said;
    },
  };
};

const APPEND = `done(storage.append([{ role: 'r', bytes: new Uint8Array(8) }])).then(() => 'appended')`;
const SECOND = `done(new FileStorage(new NodeDisk(directory)).open({ cluster: 'c', node: 'a', newGeneration: 'h' }))`;
const COPY = 'done(fileCopy({ directory }).read())';

test('a directory stays locked whatever the process that uses it does with the lock file', async () => {
  const place = join(await directory(), 'data');
  const { does, process: child } = await holder(place);
  const acts = [
    ['nothing', '0', '0'],
    ['a second start that is refused', SECOND, 'STORAGE_LOCKED'],
    ['a copy that is refused', COPY, 'STORAGE_LOCKED'],
    ['a read of all files', "readFileSync(directory + '/LOCK').length", '0'],
    ['a backup of the directory', "cpSync(directory, directory + '-copy', { recursive: true })", 'undefined'],
    ['an open and a close', "closeSync(openSync(directory + '/LOCK', 'a'))", 'undefined'],
  ];
  for (const [name, act, outcome] of acts) {
    expect(await does(String(act)), name).toBe(outcome);
    expect(await othersGet(place), name).toEqual(['false', 'false', 'false']);
  }
  expect(await does(APPEND)).toBe('appended');
  child.kill('SIGSTOP');
  expect(await othersGet(place), 'suspended').toEqual(['false', 'false', 'false']);
  child.kill('SIGKILL');
  // The lock goes with the process, a moment later.
  await expect.poll(() => othersGet(place), { timeout: 60_000 }).toEqual(['true', 'true', 'true']);
});

test('a storage that was closed leaves its directory to others, and to its own process', async () => {
  const place = join(await directory(), 'data');
  const { does } = await holder(place);
  await does('done(storage.close())');
  expect(await othersGet(place)).toEqual(['true', 'true', 'true']);
  expect(await does(`${SECOND}.then(() => 'open')`)).toBe('open');
  expect(await othersGet(place)).toEqual(['false', 'false', 'false']);
});

test('where no other process can keep the lock, a second start and a copy that are refused do not lose it', async () => {
  const place = join(await directory(), 'data');
  const { does } = await holder(place, "process.execPath = '/an/application/that/contains/node/shop';");
  for (const act of [SECOND, COPY]) {
    expect(await does(act)).toBe('STORAGE_LOCKED');
    expect(await othersGet(place)).toEqual(['false', 'false', 'false']);
  }
});

test('a storage acknowledges nothing more once the process that kept its lock was ended', async () => {
  const place = join(await directory(), 'data');
  const { does, process: child } = await holder(place);
  const { stdout } = await run('ps', ['-o', 'pid=,args=', '--ppid', String(child.pid)]);
  const [, keeper] = /^\s*(\d+) synod: keeps /m.exec(stdout) ?? [];
  process.kill(Number(keeper), 'SIGKILL');
  await expect.poll(() => does(APPEND)).toBe('NO_LOCK');
  expect(await othersGet(place)).toEqual(['true', 'true', 'true']);
});
