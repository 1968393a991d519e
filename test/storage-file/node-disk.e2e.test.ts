import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs, {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { DiskFile, LogRecord, Recovered, Storage } from '@synod/core/storage';
import { fileCopy, NodeDisk } from '@synod/storage-file';
import { from, lastValueFrom, type ObservableInput } from 'rxjs';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { FileStorage } from '../../packages/storage-file/src/log/file-storage.js';
import { ReadOnlyDisk } from '../../packages/storage-file/src/read-only-disk.js';
import { contents, IDENTITY, identityOfFormat, record } from './support.js';

let directory = '';
const children: ChildProcess[] = [];

beforeEach(() => {
  directory = join(mkdtempSync(join(tmpdir(), 'synod-')), 'data', 'a');
});

afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  rmSync(join(directory, '..', '..'), { recursive: true, force: true });
});

const done = <T>(input: ObservableInput<T>): Promise<T | undefined> => lastValueFrom(from(input), { defaultValue: undefined });
const storage = (): FileStorage => new FileStorage(new NodeDisk(directory), { segmentBytes: 1 << 20, label: directory });
const opened = async (): Promise<[Storage, Recovered]> => {
  const one = storage();
  return [one, (await done(one.open(IDENTITY))) as Recovered];
};

test('records appended in a new directory are recovered after a restart', async () => {
  const [first] = await opened();
  await done(first.append([record('a'), record('b')]));
  await done(first.checkpoint('counters/acceptor', 1, [Buffer.from('below 1')]));
  await done(first.close());
  const [second, recovered] = await opened();
  expect(contents(recovered)).toEqual(['b']);
  expect(recovered).toMatchObject({ position: 2, generation: 'first' });
  await done(second.close());
});

test('records of a megabyte, and batches of many small ones, are recovered unchanged', async () => {
  const batches: LogRecord[][] = [];
  for (let i = 0; i < 6; i++) {
    batches.push([{ role: 'large', bytes: new Uint8Array(1 << 20).fill(i + 1) }]);
    batches.push(Array.from({ length: 5000 }, (_, at) => record(`${i} ${at}`, 'small')));
  }
  const [first] = await opened();
  for (const batch of batches) await done(first.append(batch));
  await done(first.checkpoint('large', 5001, [new Uint8Array(20 << 20).fill(7), new Uint8Array(3)]));
  await done(first.close());

  const [second, { roles, position }] = await opened();
  expect(position).toBe(6 * 5001);
  expect([...(roles.get('large')?.records ?? [])].map((bytes) => [bytes.length, bytes[0], bytes.at(-1)])).toEqual(
    [2, 3, 4, 5, 6].map((value) => [1 << 20, value, value]),
  );
  expect([...(roles.get('small')?.records ?? [])].map((bytes) => Buffer.from(bytes).toString())).toEqual(
    batches.flatMap((batch, i) => (i % 2 ? batch.map((_, at) => `${(i - 1) / 2} ${at}`) : [])),
  );
  const [piece] = [...(roles.get('large')?.checkpoint ?? [])];
  expect([piece?.length, piece?.at(-1)]).toEqual([20 << 20, 7]);
  await done(second.close());
}, 30_000);

test.runIf(process.platform === 'linux')('the start fails with the path if the directory cannot be created', async () => {
  const disk = new NodeDisk('/proc/synod/data/a');
  await expect(done(disk.lock())).rejects.toMatchObject({ code: 'ENOENT', message: expect.stringContaining("'/proc/synod'") });
});

test('two storages of one process do not share a directory', async () => {
  const [first] = await opened();
  await expect(done(storage().open(IDENTITY))).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  await done(first.append([record('a')]));
  await done(first.close());
  const [second, recovered] = await opened();
  expect(contents(recovered)).toEqual(['a']);
  await done(second.close());
});

/** Starts a process that locks the directory. */
const holder = async (): Promise<ChildProcess> => {
  const disk = fileURLToPath(new URL('../../packages/storage-file/dist/node-disk.js', import.meta.url));
  const program = `
    import { NodeDisk } from ${JSON.stringify(disk)};
    // Keep a reference, because the garbage collector would close the file and release the lock.
    globalThis.disk = new NodeDisk(${JSON.stringify(directory)});
    globalThis.disk.lock().subscribe((locked) => console.log(locked ? 'locked' : 'refused'));
    setInterval(() => {}, 1000);
  `;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(child);
  const [line] = (await once(child.stdout as NodeJS.ReadableStream, 'data')) as [Buffer];
  expect(line.toString().trim()).toBe('locked');
  return child;
};

test('a directory is free again once the process that held it was killed', async () => {
  const child = await holder();
  await expect(done(storage().open(IDENTITY))).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  child.kill('SIGKILL');
  await once(child, 'exit');
  const [own] = await opened();
  await done(own.close());
});

test('a directory stays locked while its process is suspended', async () => {
  const child = await holder();
  child.kill('SIGSTOP');
  await expect(done(storage().open(IDENTITY))).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  child.kill('SIGCONT');
  child.kill('SIGKILL');
  await once(child, 'exit');
});

test('an I/O error names the file and keeps its code', async () => {
  const disk = new NodeDisk(directory);
  await done(disk.lock());
  const file = await done(disk.open('file', 'create'));
  const beyond = Number.MAX_SAFE_INTEGER - 10;
  for (const write of [file?.write(beyond, Buffer.from('x')), file?.writeDurably(beyond, Buffer.from('x'))]) {
    await expect(done(write ?? [])).rejects.toMatchObject({
      code: expect.stringMatching(/^E[A-Z]+$/),
      path: join(directory, 'file'),
      message: expect.stringContaining(`'${join(directory, 'file')}'`),
    });
  }
  await done(file?.close() ?? []);
  await done(disk.unlock());
});

test('a durable write also syncs earlier writes', async () => {
  const disk = new NodeDisk(directory);
  await done(disk.lock());
  const file = await done(disk.open('file', 'create'));
  const sync = vi.spyOn(fs, 'fdatasync');
  onTestFinished(() => sync.mockRestore());
  await done(file?.write(0, Buffer.from('hello ')) ?? []);
  expect(sync).not.toHaveBeenCalled();
  await done(file?.writeDurably(6, Buffer.from('world')) ?? []);
  expect(sync).toHaveBeenCalledOnce();
  await done(file?.truncate(9) ?? []);
  await done(file?.sync() ?? []);
  expect(Buffer.from((await done(file?.read(0, 100) ?? [])) ?? []).toString()).toBe('hello wor');
  await done(file?.close() ?? []);
  await expect(done(disk.open('file', 'create'))).rejects.toMatchObject({ code: 'EEXIST' });
  expect(await done(disk.list())).toEqual(['file']);
  await done(disk.unlock());
});

test('an open file can be renamed, and its removal under the new name is detected', async () => {
  const disk = new NodeDisk(directory);
  await done(disk.lock());
  const file = (await done(disk.open('next', 'create'))) as DiskFile;
  // Runs for longer than the interval between checks of the file name.
  for (const since = performance.now(); performance.now() - since < 300;) {
    const writing = done(file.writeDurably(0, Buffer.from('written')));
    await done(disk.rename('next', 'data'));
    await writing;
    await done(disk.rename('data', 'next'));
  }
  rmSync(join(directory, 'next'));
  const missed = async (): Promise<void> => {
    for (;;) await done(file.writeDurably(0, Buffer.from('lost')));
  };
  await expect(missed()).rejects.toMatchObject({ code: 'DATA_MOVED', message: expect.stringContaining(`${directory}/next was moved`) });
  await done(file.close());
  await done(disk.unlock());
});

test('short writes and short reads are continued', async () => {
  const disk = new NodeDisk(directory);
  await done(disk.lock());
  const file = (await done(disk.open('file', 'create'))) as DiskFile;
  for (const name of ['write', 'read'] as const) {
    const whole = fs[name] as (fd: number, bytes: Uint8Array, offset: number, length: number, position: number, done: () => void) => void;
    const part = (...[fd, bytes, offset, length, position, done]: Parameters<typeof whole>): void =>
      whole(fd, bytes, offset, Math.min(length, 3), position, done);
    const spy = vi.spyOn(fs, name).mockImplementation(part as never);
    onTestFinished(() => spy.mockRestore());
  }
  await done(file.writeDurably(0, Buffer.from('in one go ')));
  await done(file.write(10, Buffer.from('or in several')));
  expect(Buffer.from((await done(file.read(0, 100))) ?? []).toString()).toBe('in one go or in several');
  await done(file.close());
  await done(disk.unlock());
});

test.runIf(process.platform === 'linux')('neither a closed nor a refused storage keeps a file open', async () => {
  const [own] = await opened();
  await expect(done(storage().open(IDENTITY))).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  await done(own.append([record('a')]));
  await done(own.checkpoint('counters/acceptor', 1, [Buffer.from('below 1')]));
  await done(own.close());
  const open = readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`);
    } catch {
      // This was the descriptor of the directory listing.
      return [];
    }
  });
  expect(open.filter((path) => path.startsWith(realpathSync(directory)))).toEqual([]);
});

test('a missing directory option is refused by name', () => {
  expect(() => Reflect.construct(NodeDisk, [undefined])).toThrow(/directory is undefined; it must be a path/);
});

test('a node’s files are accessible only to its own user', async () => {
  const [own] = await opened();
  await done(own.append([record('a')]));
  await done(own.checkpoint('counters/acceptor', 1, [Buffer.from('below 1')]));
  // The next segment is created in the background, and may be renamed after it was listed.
  const files = readdirSync(directory).flatMap((name) => statSync(join(directory, name), { throwIfNoEntry: false }) ?? []);
  const modes = new Set(files.map(({ mode }) => mode & 0o777));
  await done(own.close());
  expect([statSync(directory).mode & 0o777, ...modes]).toEqual([0o700, 0o600]);
});

/** Replaces directory syncs with a call of `see`. */
const seeSyncs = (see: (path: string) => void): void => {
  const fsync = (fd: number, done: (error: unknown) => void): void => {
    try {
      see(realpathSync(`/proc/self/fd/${fd}`));
      done(null);
    } catch (error) {
      done(error);
    }
  };
  const sync = vi.spyOn(fs, 'fsync').mockImplementation(fsync as never);
  onTestFinished(() => sync.mockRestore());
};

test('lock fails if the entry of a directory that it created cannot be synced', async () => {
  for (const above of ['..', '../..']) {
    const path = realpathSync(join(directory, '..', '..'));
    seeSyncs((synced) => {
      if (synced === (above === '..' ? join(path, 'data') : path)) throw new Error('it is not durable');
    });
    await expect(done(new NodeDisk(directory).lock()), above).rejects.toThrow('it is not durable');
    rmSync(join(path, 'data'), { recursive: true });
  }
});

test('lock also syncs the entries of existing directories, because an interrupted start may have created them', async () => {
  mkdirSync(directory, { recursive: true });
  const synced: string[] = [];
  seeSyncs((path) => synced.push(path));
  const disk = new NodeDisk(directory);
  await done(disk.lock());
  await done(disk.unlock());
  expect(synced).toEqual(expect.arrayContaining([join(directory, '..'), join(directory, '..', '..')].map((path) => realpathSync(path))));
});

test('a file can be created and written with the last free file descriptor', async () => {
  const module = fileURLToPath(new URL('../../packages/storage-file/dist/node-disk.js', import.meta.url));
  const program = `
    import { closeSync, openSync } from 'node:fs';
    import { NodeDisk } from ${JSON.stringify(module)};
    const disk = new NodeDisk(${JSON.stringify(directory)});
    const done = (input) => new Promise((next, error) => input.subscribe({ next, error, complete: next }));
    await done(disk.lock());
    const taken = [];
    try { for (;;) taken.push(openSync('/dev/null')); } catch {}
    const none = await done(disk.open('file', 'create')).catch(({ code }) => code);
    closeSync(taken.pop());
    const file = await done(disk.open('file', 'create'));
    await done(file.writeDurably(0, Buffer.from('written')));
    for (const fd of taken) closeSync(fd);
    console.log(none, Buffer.from(await done(file.read(0, 10))).toString());
    process.exit();
  `;
  const command = 'ulimit -n 500; exec "$0" --input-type=module -e "$1"';
  const { stdout } = await promisify(execFile)('sh', ['-c', command, process.execPath, program]);
  expect(stdout).toBe('EMFILE written\n');
});

test('fileCopy reports a path that is missing, is not a directory, or is unreadable', async () => {
  const around = join(directory, '..', '..');
  writeFileSync(join(around, 'file'), '');
  mkdirSync(join(around, 'empty'));
  mkdirSync(join(around, 'odd', 'IDENTITY'), { recursive: true });
  const refusal = (name: string) => done(fileCopy({ directory: join(around, name) }).read());
  await expect(refusal('nothing')).rejects.toMatchObject({ code: 'NO_DATA', message: expect.stringMatching(/^there is no \S+nothing$/) });
  await expect(refusal('file')).rejects.toMatchObject({ code: 'NO_DATA', message: expect.stringMatching(/file is not a directory$/) });
  await expect(refusal('empty')).rejects.toMatchObject({ code: 'NO_DATA', message: expect.stringContaining('there is no file IDENTITY') });
  await expect(refusal('odd')).rejects.toMatchObject({
    code: 'STORAGE_FAILED',
    message: expect.stringMatching(/odd cannot be read: EISDIR/),
  });
});

test('fileCopy refuses the directory of a running node', async () => {
  const [own] = await opened();
  await expect(done(fileCopy({ directory }).read())).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  await done(own.close());
});

test('fileCopy refuses a directory whose lock cannot be checked', async () => {
  const [own] = await opened();
  await done(own.close());
  rmSync(join(directory, 'LOCK'));
  mkdirSync(join(directory, 'LOCK'));
  await expect(done(fileCopy({ directory }).read())).rejects.toMatchObject({ message: expect.stringContaining('EISDIR') });
});

test('a read-only file that has shrunk since it was opened is read up to its end', async () => {
  const path = join(directory, '..', '..');
  writeFileSync(join(path, 'file'), 'whole');
  const file = (await done(new ReadOnlyDisk(path).open('file', 'existing'))) as DiskFile;
  writeFileSync(join(path, 'file'), 'wh');
  expect(Buffer.from((await done(file.read(0, file.size))) ?? []).toString()).toBe('wh');
  await done(file.close());
});

test.each(['new', 'old'])(
  'fileCopy changes nothing in a directory of the %s format, even where a start would repair it',
  async (format) => {
    const own = new FileStorage(new NodeDisk(directory), { segmentBytes: 1024 });
    await done(own.open(IDENTITY));
    await done(own.append([record('a')]));
    await done(own.append([record('b')]));
    await done(own.close());
    const copy = join(directory, '..', 'copy');
    cpSync(directory, copy, { recursive: true });
    rmSync(join(copy, 'LOCK'));
    writeFileSync(join(copy, 'CONTENTS.tmp'), 'begun');
    if (format === 'old') {
      rmSync(join(copy, 'CONTENTS'));
      writeFileSync(join(copy, 'IDENTITY'), identityOfFormat(1));
    }
    const files = () => readdirSync(copy).map((name) => [name, readFileSync(join(copy, name), 'latin1')]);
    const before = files();
    const found = (await done(fileCopy({ directory: copy }).read())) as Recovered;
    expect([found.position, contents(found)]).toEqual([2, ['a', 'b']]);
    expect(files()).toEqual(before);
  },
);
