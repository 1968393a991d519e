import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LmdbDirectory } from '../../../packages/durable-actors/src/store/file/lmdb-directory.js';
import { encodeChanges, type FileReference, type RowFile } from '../../../packages/durable-actors/src/store/file/row-file.js';
import { RowFiles } from '../../../packages/durable-actors/src/store/file/row-files.js';

const ROWS = 5000;
const PAGE_BYTES = process.platform === 'darwin' && process.arch === 'arm64' ? 16_384 : 4096;
/** The offset in a page of twice its number of records, and the end of its header. */
const [COUNT_OFFSET, PAGE_HEADER_BYTES] = [20, 32];
const [FIRST_STEP_MS, STEP_MS, PASS_MS] = [2000, 100, 10_000];

const keyOf = (i: number): string => `a1000Doc/k${10_000 + i}`;

let folder: string;
let directory: LmdbDirectory;
let scheduler: VirtualScheduler;
let file: RowFile;
let reference: FileReference;
const [warn, onFailure] = [vi.fn(), vi.fn()];

const newFiles = (): RowFiles => {
  [directory, scheduler] = [new LmdbDirectory(folder, 'actors', { info: () => {}, warn }), new VirtualScheduler()];
  return new RowFiles(directory, { warn }, (_, error) => onFailure(error.code, error.message));
};
const run = (ms: number): unknown => scheduler.runUntil(scheduler.now() + ms);
const pathOf = (suffix = ''): string => join(directory.path, reference.name + suffix);

const restart = async (change?: (bytes: Buffer) => void): Promise<void> => {
  file.close();
  await directory.whenClosed();
  if (change !== undefined) {
    const bytes = readFileSync(pathOf());
    change(bytes);
    writeFileSync(pathOf(), bytes);
  }
  file = newFiles().open(reference);
  file.scrubber.start(scheduler);
};
const flip = (bytes: Buffer, offset: number, mask = 1): unknown => bytes.writeUInt8(bytes.readUInt8(offset) ^ mask, offset);
/** A split page keeps stale copies of its records. */
const flipText = (bytes: Buffer, text: string): void => {
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at)) flip(bytes, at + text.length - 1);
};
const pageOf = (bytes: Buffer, row: number): number => Math.floor(bytes.indexOf(`state ${row};`) / PAGE_BYTES) * PAGE_BYTES;
const hideRows = (bytes: Buffer): void => {
  const offset = pageOf(bytes, 700) + COUNT_OFFSET;
  flip(bytes, offset, bytes.readUInt8(offset) & -bytes.readUInt8(offset));
};

/** Skips the check at startup, so that damage is found as if it had occurred later. */
const accept = (): void => writeFileSync(pathOf('-accepted'), '');

beforeEach(() => {
  vi.clearAllMocks();
  folder = mkdtempSync(join(tmpdir(), 'synod-scrub-'));
  file = newFiles().create();
  file.writeSync(encodeChanges(Array.from({ length: ROWS }, (_, i) => ({ key: keyOf(i), row: [`state ${i};`] as const }))));
  reference = file.nextCheckpoint();
});
afterEach(async () => {
  file.close();
  await directory.whenClosed();
  rmSync(folder, { recursive: true, force: true });
});

test('a start refuses a file in which a flipped bit of a page hides records, until the operator accepts it', async () => {
  const refusal = { code: 'STATE_LOST', message: expect.stringContaining(`records instead of ${ROWS + 2}`) };
  await expect(restart(hideRows)).rejects.toMatchObject(refusal);
  await expect(restart()).rejects.toMatchObject(refusal);
  accept();
  await restart();
  expect(file.reader.get(keyOf(3000))).toEqual(['state 3000;']);
});

test('an acceptance applies to one start, so that the next one finds later damage', async () => {
  accept();
  await restart();
  await expect(restart(hideRows)).rejects.toMatchObject({ code: 'STATE_LOST', message: expect.stringContaining('records instead of') });
});

test('an acceptance is used up by a start that fails', async () => {
  accept();
  await expect(restart((bytes) => bytes.fill(0))).rejects.toMatchObject({ code: 'STATE_LOST' });
  expect(existsSync(pathOf('-accepted'))).toBe(false);
});

test('the scrub finds a flipped bit in the header of a page, condemns the file and keeps it', async () => {
  accept();
  await restart(hideRows);
  run(PASS_MS);
  expect(onFailure.mock.calls).toEqual([['STATE_LOST', expect.stringContaining(`records instead of ${ROWS + 2}`)]]);
  await expect(restart()).rejects.toMatchObject({ code: 'STATE_LOST', message: expect.stringContaining('an earlier run') });
  expect(directory.list()).toEqual([reference.name]);
});

test('a pass resumes with its count after each restart, although no run is long enough for it', async () => {
  accept();
  await restart(hideRows);
  for (let runs = 0; onFailure.mock.calls.length === 0; runs++) {
    expect(runs).toBeLessThan(ROWS / 500);
    accept();
    await restart();
    run(FIRST_STEP_MS + STEP_MS);
    if (onFailure.mock.calls.length === 0) file.writeSync([[keyOf(runs), null]]);
  }
});

test('writes and restarts during a pass cause no recount', async () => {
  const random = new SeededRandom(7);
  const countEntries = vi.fn(() => 0);
  const { open } = LmdbDirectory.prototype;
  const spy = vi.spyOn(LmdbDirectory.prototype, 'open').mockImplementation(function (this: LmdbDirectory, name) {
    return { ...open.call(this, name), countEntries };
  });
  const cursors = new Set<string>();
  for (let step = 0; step < 24; step++) {
    if (step % 4 === 0) await restart();
    run(step % 4 === 0 ? FIRST_STEP_MS : STEP_MS);
    cursors.add(JSON.parse(readFileSync(pathOf('-scrub'), 'utf8').split('\n')[0] as string).cursor);
    const changeOf = () => ({
      key: keyOf(random.between(0, ROWS)) + random.pick(['', 'x']),
      row: random.pick([undefined, ['new'] as const]),
    });
    const written = new Promise((resolve) => file.write(encodeChanges(Array.from({ length: 200 }, changeOf)), 1, resolve));
    if (step % 3 === 0) run(STEP_MS);
    expect(await written).toBeUndefined();
  }
  spy.mockRestore();
  expect(cursors).toContain('#version');
  expect([countEntries.mock.calls, warn.mock.calls, onFailure.mock.calls]).toEqual([[], [], []]);
});

test.each([
  ['value', 'state 700;', 'Doc/k10700'],
  ['key', 'Doc/k10700', 'Doc/k10701'],
])('a damaged %s is reported with its actor, also after a restart, and the other records stay readable', async (_, text, actor) => {
  await restart((bytes) => flipText(bytes, text));
  run(PASS_MS);
  await restart();
  expect(file.scrubber.damage).toBe(`a record of the actor "${actor}" fails its checksum`);
  expect([file.reader.get(keyOf(3000)), onFailure.mock.calls]).toEqual([['state 3000;'], []]);
});

test('the report ends once a whole pass has found no damage', async () => {
  await restart((bytes) => flipText(bytes, 'state 700;'));
  run(PASS_MS);
  expect(file.scrubber.damage).toBeDefined();
  file.writeSync([[keyOf(700), null]]);
  run(60_000 + PASS_MS);
  expect(file.scrubber.damage).toBeUndefined();
});

test('after a page has crashed the scrub, the file serves its other records, and is not copied until the page is readable', async () => {
  const intact = readFileSync(pathOf());
  await restart((bytes) => {
    bytes.fill(0xfe, pageOf(bytes, 700) + PAGE_HEADER_BYTES, pageOf(bytes, 700) + PAGE_BYTES);
    writeFileSync(pathOf('-reading'), keyOf(600));
  });
  await restart();
  run(PASS_MS);
  expect([file.scrubber.isHalted, file.reader.get(keyOf(3000)), onFailure.mock.calls]).toEqual([true, ['state 3000;'], []]);
  expect(() => file.pin().reader.get(keyOf(1))).toThrow(expect.objectContaining({ code: 'STATE_GONE' }));
  await restart((bytes) => intact.copy(bytes));
  run(PASS_MS + 60_000);
  expect([file.scrubber.damage, file.pin().reader.get(keyOf(700))]).toEqual([undefined, ['state 700;']]);
});
