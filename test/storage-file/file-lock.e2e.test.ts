import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface, type Interface } from 'node:readline';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { directory } from '../support/machine.js';

/** Without the addon, as on Alpine, in Bun or in a bundle, SQLite locks the directory. */
const built = new URL('../../packages/storage-file/dist/index.js', import.meta.url).href;
const run = promisify(execFile);
const node = process.execPath;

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

/** Locks the directory as earlier releases do without the addon: they first open and close the file. */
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

/** Unlocks before it exits: otherwise its helper process outlives it, and may still hold the lock when the next program starts. */
const LATER = `${BEGINNING}
  const disk = new NodeDisk(directory);
  const isLocked = await done(disk.lock());
  if (isLocked) await done(disk.unlock());
  console.log(isLocked);
  process.exit();`;

const program = (text: string, place: string): string[] => ['--no-warnings', '--input-type=module', '-e', text, place];

/** Returns whether other processes can lock the directory: one with the addon, one without it, and an earlier release. */
const othersCanLock = async (place: string): Promise<readonly string[]> => {
  const output: string[] = [];
  for (const text of [LATER, WITHOUT_ADDON + LATER, EARLIER]) output.push((await run(node, program(text, place))).stdout.trim());
  return output;
};

interface Holder {
  readonly process: ChildProcess;
  readonly lines: Interface;
  /** Evaluates an expression in the process, and resolves to its value or error code. */
  evaluate(text: string): Promise<string>;
}

/** Starts a process without the addon, which opens a storage and evaluates expressions from its standard input. */
const holder = async (place: string, before = ''): Promise<Holder> => {
  const text = `${WITHOUT_ADDON} ${BEGINNING} ${before}
    const { createInterface } = await import('node:readline');
    const disk = new NodeDisk(directory);
    const storage = new FileStorage(disk, { segmentBytes: 1 << 16 });
    await done(storage.open({ cluster: 'c', node: 'a', newGeneration: 'g' }));
    const scope = { storage, done, fileCopy, NodeDisk, directory, cpSync, closeSync, openSync, readFileSync, FileStorage };
    console.log('open');
    for await (const line of createInterface(process.stdin)) {
      const act = new Function(...Object.keys(scope), 'return (async () => ' + line + ')()');
      console.log(await act(...Object.values(scope)).then(String, ({ code }) => code));
    }`;
  const child = spawn(node, program(text, place), { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const lines = createInterface(child.stdout);
  const next = (): Promise<string> => new Promise((resolve) => lines.once('line', resolve));
  expect(await next()).toBe('open');
  return {
    process: child,
    lines,
    evaluate: (act) => {
      const output = next();
      child.stdin.write(`${act}\n`);
      return output;
    },
  };
};

const APPEND = `done(storage.append([{ role: 'r', bytes: new Uint8Array(8) }])).then(() => 'appended')`;
const SECOND = `done(new FileStorage(new NodeDisk(directory)).open({ cluster: 'c', node: 'a', newGeneration: 'h' }))`;
const COPY = 'done(fileCopy({ directory }).read())';

test('a directory stays locked even if its process opens and closes the lock file', async () => {
  const place = join(await directory(), 'data');
  const { evaluate, process: child } = await holder(place);
  const acts = [
    ['a second start that is refused', SECOND, 'STORAGE_LOCKED'],
    ['a copy that is refused', COPY, 'STORAGE_LOCKED'],
    ['a read of all files', "readFileSync(directory + '/LOCK').length", '0'],
    ['a backup of the directory', "cpSync(directory, directory + '-copy', { recursive: true })", 'undefined'],
    ['an open and a close', "closeSync(openSync(directory + '/LOCK', 'a'))", 'undefined'],
  ];
  for (const [name, act, outcome] of acts) expect(await evaluate(String(act)), name).toBe(outcome);
  // A lost lock is never taken again, so one check covers all of the actions.
  expect(await othersCanLock(place)).toEqual(['false', 'false', 'false']);
  expect(await evaluate(APPEND)).toBe('appended');
  child.kill('SIGSTOP');
  expect(await othersCanLock(place), 'suspended').toEqual(['false', 'false', 'false']);
  child.kill('SIGKILL');
  // The helper process releases the lock shortly after its parent dies.
  await expect.poll(() => othersCanLock(place), { timeout: 60_000 }).toEqual(['true', 'true', 'true']);
});

test('close releases the lock for other processes and for the same one', async () => {
  const place = join(await directory(), 'data');
  const { evaluate } = await holder(place);
  await evaluate('done(storage.close())');
  expect(await othersCanLock(place)).toEqual(['true', 'true', 'true']);
  expect(await evaluate(`${SECOND}.then(() => 'open')`)).toBe('open');
  expect(await othersCanLock(place)).toEqual(['false', 'false', 'false']);
});

test('without a helper process, a refused second open or copy does not release the lock', async () => {
  const place = join(await directory(), 'data');
  const { evaluate } = await holder(place, "process.execPath = '/an/application/that/contains/node/shop';");
  for (const act of [SECOND, COPY]) expect(await evaluate(act)).toBe('STORAGE_LOCKED');
  expect(await othersCanLock(place)).toEqual(['false', 'false', 'false']);
});

test('a storage acknowledges nothing after its helper process is killed', async () => {
  const place = join(await directory(), 'data');
  const { evaluate, process: child } = await holder(place);
  const { stdout } = await run('ps', ['-o', 'pid=,args=', '--ppid', String(child.pid)]);
  const [, keeper] = /^\s*(\d+) synod: keeps /m.exec(stdout) ?? [];
  process.kill(Number(keeper), 'SIGKILL');
  await expect.poll(() => evaluate(APPEND)).toBe('NO_LOCK');
  expect(await othersCanLock(place)).toEqual(['true', 'true', 'true']);
});

test('without the addon, SQLite locks the directory, or locking fails with NO_LOCK if this Node has no SQLite', async () => {
  const text = `${WITHOUT_ADDON} ${BEGINNING}
    const { readdirSync } = await import('node:fs');
    const lock = (disk) => done(disk.lock()).catch(({ code }) => code);
    const [first, second] = [new NodeDisk(directory), new NodeDisk(directory)];
    const results = [await lock(first), await lock(second)];
    await done(first.unlock());
    console.log(JSON.stringify([...results, await lock(second), readdirSync(directory)]));`;
  const { stdout } = await run(process.execPath, program(text, await directory()));
  const hasSqlite = process.getBuiltinModule('node:sqlite') !== undefined;
  expect(JSON.parse(stdout)).toEqual(hasSqlite ? [true, false, true, ['LOCK']] : ['NO_LOCK', 'NO_LOCK', 'NO_LOCK', []]);
});

const moduleAt = (path: string): string => `(await import(${JSON.stringify(new URL(`../../${path}`, import.meta.url).href)}))`;

test.each([
  ['fileStorage', 'packages/storage-file/dist/index.js'],
  ['levelStorage', 'packages/storage-level/dist/index.js'],
  ['oneFileStorage', 'examples/custom-storage/dist/one-file-storage.js'],
])('an idle node on %s fails when its helper process is killed', async (storage, path) => {
  const text = `${WITHOUT_ADDON} ${BEGINNING}
    const { execFileSync } = await import('node:child_process');
    const { colocated, logger, MemoryNetwork, memoryTransport, replicated, silentLogger, startNode } = ${moduleAt('packages/core/dist/index.js')};
    const counter = replicated({ initial: { total: 0 }, commands: { add: (value) => ++value.total }, reads: { total: (value) => value.total } });
    const storage = ${moduleAt(path)}.${storage}({ directory });
    const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), storage, counter, logger(silentLogger));
    await node.of(counter).add(undefined, { deadline: 60_000 });
    process.kill(Number(/^\\s*(\\d+) synod: keeps /m.exec(execFileSync('ps', ['-o', 'pid=,args=', '--ppid', process.pid]))[1]), 'SIGKILL');
    console.log((await done(node.failure$)).code, await node.of(counter).total().catch(() => 'refused'));
    await node.stop().catch(() => {});`;
  const { stdout } = await run(node, program(text, join(await directory(), 'data')), { timeout: 60_000 });
  expect(stdout).toBe('NO_LOCK refused\n');
});
