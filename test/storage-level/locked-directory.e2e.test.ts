import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { LevelStorage } from '../../packages/storage-level/src/level-storage.js';
import { append, contents, directory, done, IDENTITY, withStorage } from './support.js';

const built = new URL('../../packages/storage-level/dist/index.js', import.meta.url).href;
const root = fileURLToPath(new URL('../../', import.meta.url));

/** Returns a program that tries to open the directory, and passes the outcome to the function named `report`. */
const attempt = (at: string, report: string): string => `
  import { LevelStorage } from ${JSON.stringify(built)};
  const storage = new LevelStorage({ directory: ${JSON.stringify(at)} });
  const outcome = await storage.open(${JSON.stringify(IDENTITY)}).then(() => 'open', (error) => error.code);
  await storage.close();
  ${report}(outcome);
`;

const inAnotherProcess = async (at: string): Promise<string> => {
  const program = attempt(at, 'console.log');
  return (await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { cwd: root })).stdout.trim();
};

const inWorker = async (at: string): Promise<string> => {
  const program = `import { parentPort } from 'node:worker_threads'; const report = (outcome) => parentPort.postMessage(outcome);${attempt(at, 'report')}`;
  const worker = new Worker(new URL(`data:text/javascript,${encodeURIComponent(program)}`));
  const [outcome] = await once(worker, 'message');
  await worker.terminate();
  return outcome;
};

const refusal = (at: string) =>
  done(new LevelStorage({ directory: at }).open(IDENTITY)).then(
    () => 'open',
    (error: { code?: string; message: string }) => error,
  );

test('a second storage on an open directory is refused in this and in another process, until the first is closed', async () => {
  const at = directory();
  await withStorage(at, async (storage) => {
    const error = await refusal(at);
    expect(error).toMatchObject({ name: 'StorageError', code: 'STORAGE_LOCKED' });
    expect((error as Error).message).toContain(`${at} is in use by another storage`);
    symlinkSync(at, `${at}-by-another-name`);
    expect(await refusal(`${at}-by-another-name`)).toMatchObject({ code: 'STORAGE_LOCKED' });
    // The failed attempts did not release the lock.
    expect(await inAnotherProcess(at)).toBe('STORAGE_LOCKED');
    await append(storage, 'one');
  });
  expect(await inAnotherProcess(at)).toBe('open');
  await withStorage(at, (_, recovered) => expect(contents(recovered)).toEqual(['one']));
});

test('an open in a worker thread is refused, and does not release the lock', async () => {
  const at = directory();
  await withStorage(at, async (storage) => {
    expect(await inWorker(at)).toBe('STORAGE_LOCKED');
    expect(await inAnotherProcess(at)).toBe('STORAGE_LOCKED');
    await append(storage, 'one');
  });
  await withStorage(at, (_, recovered) => expect(contents(recovered)).toEqual(['one']));
});
