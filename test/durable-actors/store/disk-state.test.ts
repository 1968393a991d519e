import { silentLogger } from '@synod/core';
import { expect, test } from 'vitest';
import { encodeSuccess } from '../../../packages/durable-actors/src/encoding/outcome.js';
import { ActorStore } from '../../../packages/durable-actors/src/store/actor-store.js';
import type { Commit, OutgoingMessage } from '../../../packages/durable-actors/src/store/commands.js';
import type { DiskState } from '../../../packages/durable-actors/src/store/file/disk-state.js';
import { MAX_DUE_TIMERS_PER_CLASS } from '../../../packages/durable-actors/src/store/message-queues.js';
import { MemoryDirectory, type MemoryFiles } from '../../simulator/src/actors/memory-directory.js';

const STATE = 'x'.repeat(3000);
const ACTORS = ['A/1', 'A/2', 'A/3', 'A/4'];

const open = (files: MemoryFiles = new Map()) => {
  const steps: (() => void)[] = [];
  const directory = new MemoryDirectory(files, (step) => steps.push(step));
  const store = new ActorStore({ directory, keepsRows: true, logger: silentLogger, maxResidentBytes: 10_000 });
  store.switchTo(2, { index: 0, time: 1 });
  const finishWrites = (): void => {
    while (steps.length > 0) steps.shift()?.();
  };
  return { store, disk: store.onDisk as DiskState, directory, finishWrites };
};

const commit = (store: ActorStore, actor: string, effects: Partial<Commit>): void => {
  const operation: Commit = {
    kind: 'commit',
    actor,
    base: store.tables.actors.get(actor),
    writer: 7,
    outcome: encodeSuccess(''),
    ...effects,
  };
  const [, , results] = store.apply({ maxInboxMessages: 10, maxStoredBytes: 1e9, operations: [operation] }, { index: 1, time: 100 });
  expect(results).toEqual(['done']);
};

test('short commits to large actors make a checkpoint due, and wait while the disk is full', () => {
  const { store, disk, directory, finishWrites } = open();
  for (const actor of ACTORS) commit(store, actor, { state: STATE });
  disk.checkpoint();
  disk.saved();
  finishWrites();
  expect([store.tables.residentBytes, disk.needsCheckpoint()]).toEqual([0, false]);

  for (const actor of ACTORS) commit(store, actor, { cancels: [':timer'] });
  expect(disk.needsCheckpoint()).toBe(true);
  disk.checkpoint();
  expect(disk.isBusy()).toBe(true);
  directory.isFull = true;
  disk.saved();
  finishWrites();
  expect([disk.needsCheckpoint(), disk.isBusy(), disk.stalled()]).toEqual([false, true, expect.stringContaining('no space left')]);

  directory.isFull = false;
  finishWrites();
  expect([store.tables.residentBytes, disk.isBusy(), disk.stalled()]).toEqual([0, false, undefined]);
});

test.each([
  ['deletes the file', false, []],
  ['sets the file aside after a crash before its removal, because the log has no record of it', true, [true]],
])('a move into memory %s', (_, crashes, setAside) => {
  const files: MemoryFiles = new Map();
  const first = open(files);
  commit(first.store, 'A/1', { state: STATE });
  const onDisk = [...first.disk.checkpoint()];
  first.disk.saved();
  first.finishWrites();
  const startInMemory = (checkpoint: readonly Uint8Array[]) => {
    const store = new ActorStore({ directory: new MemoryDirectory(files, () => {}), keepsRows: false, logger: silentLogger });
    store.restore(checkpoint);
    return { store, checkpoint: [...(store.onDisk as DiskState).checkpoint()] };
  };
  const moved = startInMemory(onDisk);
  const { store } = crashes ? startInMemory(moved.checkpoint) : moved;
  (store.onDisk as DiskState).saved();
  expect([store.tables.actors.size, [...files.values()].map(({ isSetAside }) => isSetAside)]).toEqual([1, setAside]);
});

test('commands wait at the memory limit while a checkpoint waits for disk space', () => {
  const { store, disk, finishWrites } = open();
  disk.checkpoint();
  disk.saved();
  finishWrites();
  disk.onCheckpointRequested();
  expect(disk.isBusy()).toBe(false);
  for (const actor of ACTORS) commit(store, actor, { state: STATE });
  expect(disk.isBusy()).toBe(true);

  disk.checkpoint();
  disk.saved();
  finishWrites();
  expect(disk.isBusy()).toBe(false);
});

test('while a checkpoint is written, commands advance in step with it', () => {
  const { store, disk } = open();
  commit(store, 'A/1', { state: STATE });
  const chunks = disk.checkpoint();
  expect(disk.isBusy()).toBe(false);
  commit(store, 'A/2', { state: STATE });
  expect([disk.isBusy(), disk.stalled()]).toEqual([true, undefined]);
  Array.from(chunks);
  expect(disk.isBusy()).toBe(false);
});

test('restarts during a move to disk leave one file', () => {
  const { store } = open();
  for (const actor of ACTORS) commit(store, actor, { state: STATE });
  const files: MemoryFiles = new Map();
  for (let i = 0; i < 3; i++) open(files).store.restore(store.snapshot());
  expect(files.size).toBe(1);
});

test('the due timers of a class wait for room, and those of other classes fire', () => {
  const store = new ActorStore();
  store.switchTo(2, { index: 0, time: 1 });
  const timerOf = (actor: string, i: number, delayMs: number): OutgoingMessage => ({
    key: `t${i}`,
    id: `t${i}`,
    actor,
    method: 'm',
    args: '',
    delayMs,
  });
  commit(store, 'A/1', { outgoing: Array.from({ length: MAX_DUE_TIMERS_PER_CLASS + 3 }, (_, i) => timerOf('A/1', i, 5)) });
  commit(store, 'B/1', { outgoing: [timerOf('B/1', -1, 9)] });
  const fire = (): unknown => {
    while ((store.deadline() ?? Number.POSITIVE_INFINITY) <= 200) store.advance(200);
    return store.query(['stats']);
  };
  expect(fire()).toMatchObject({ timers: 3, messages: MAX_DUE_TIMERS_PER_CLASS + 1 });
  commit(store, 'A/1', { message: { key: 't0', id: 't0' } });
  expect(fire()).toMatchObject({ timers: 2, messages: MAX_DUE_TIMERS_PER_CLASS + 1 });
});
