import { type ActorContext, type Effect, Effects } from '@synod/core/consensus';
import { EMPTY } from 'rxjs';
import { describe, expect, test, vi } from 'vitest';
import { SnapshotWriter } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/snapshots/snapshot-writer.js';
import { RoleBench } from '../../../role-bench.js';

describe('a snapshot is due', () => {
  const MEBIBYTE = 1024 * 1024;

  /** Creates a snapshot writer for a state of `state` bytes. */
  const writing = (state = 1, logBytes = 0) => {
    const replica = {
      next: 0,
      checkpoint: () => [new Uint8Array(state)],
      checkpointSync: undefined,
      onCheckpointDurable: () => {},
      isOnDisk: false,
      bytesOnDisk: undefined,
      onCheckpointRequested: vi.fn(),
    };
    const node = { now: 0, written: 0, free: Number.POSITIVE_INFINITY, replica };
    const perform = (effect: Effect): void => {
      if (effect.effect !== 'checkpoint') return;
      for (const _ of effect.state) node.written++;
    };
    const context = { now: () => node.now, random: { uint32: () => 0 }, tracing: false, freeBytes: () => node.free };
    const every = { slots: 1e9, bytes: 8 * MEBIBYTE };
    const writer = new SnapshotWriter(context as unknown as ActorContext, new Effects(perform), every, node.replica, logBytes);
    return { node, writer };
  };

  /** Returns the MiB of log between two snapshots of a state of `state` bytes. */
  const logged = (state: number, logBytes: number): number => {
    const { node, writer } = writing(state, logBytes);
    const next = (): number => {
      const before = node.written;
      for (let bytes = 0; ; bytes += MEBIBYTE) {
        writer.writeIfDue(false);
        if (node.written > before) return bytes;
        writer.executed(MEBIBYTE);
      }
    };
    // The first snapshot reveals the size of the state.
    next();
    writer.onDurable();
    return next() / MEBIBYTE;
  };

  test('and the state machine is notified before the storage has room to read it', () => {
    const { node, writer } = writing();
    const checkpoint = vi.spyOn(node.replica, 'checkpoint');
    writer.writeIfDue(false);
    expect(node.replica.onCheckpointRequested).not.toHaveBeenCalled();
    writer.executed(8 * MEBIBYTE);
    writer.writeIfDue(false);
    expect(node.replica.onCheckpointRequested).toHaveBeenCalledBefore(checkpoint);
  });

  test.each([
    ['a small state after the configured number of bytes', 1, 8],
    ['a large state after as many bytes of log as the state has', 40, 40],
    ['a huge state before the log is full', 400, 256],
    ['a large state after the configured number of bytes if the log limit is small', 40, 8, 16],
  ])('for %s', (_, state, expected, logMebibytes = 1024) => {
    expect(logged(state * MEBIBYTE, logMebibytes * MEBIBYTE)).toBe(expected);
  });

  test.each([
    ['a minimum size', 1, MEBIBYTE / 4],
    ['the size of the last snapshot', MEBIBYTE, MEBIBYTE],
  ])('early on a nearly full disk, once the log to truncate exceeds %s', (_, state, least) => {
    const { node, writer } = writing(state);
    writer.request(1);
    node.replica.next = 1;
    writer.writeIfDue(false);
    writer.onDurable();
    node.free = MEBIBYTE;
    writer.executed(least - 1);
    writer.writeIfDue(false);
    expect(node.written).toBe(1);
    writer.executed(1);
    writer.writeIfDue(false);
    expect(node.written).toBe(2);
  });

  test('once the last one is durable, and commands executed since its start do not count as saved', () => {
    const { node, writer } = writing();
    for (const next of [10, 20]) {
      node.replica.next = next;
      writer.executed(8 * MEBIBYTE);
      writer.writeIfDue(false);
    }
    writer.onDurable();
    expect([node.written, writer.next]).toEqual([1, 10]);
    writer.writeIfDue(false);
    writer.onDurable();
    expect([node.written, writer.next]).toEqual([2, 20]);
  });

  test('soon after a gap in the local log, once the learner has caught up, at intervals that grow with the time to write one', () => {
    const { node, writer } = writing();
    /** Returns whether a gap at this time starts a snapshot. */
    const closes = (now: number, behind = false): boolean => {
      const before = node.written;
      node.now = now;
      writer.recordGap();
      writer.writeIfDue(behind);
      return node.written > before;
    };
    expect([closes(0, true), closes(0)]).toEqual([false, true]);
    writer.onDurable();
    expect([closes(59_999), closes(60_000)]).toEqual([false, true]);
    node.now += 10_000;
    writer.onDurable();
    expect([closes(269_999), closes(270_000)]).toEqual([false, true]);
  });

  test('as soon as the requested slot is executed, even if a late request names a lower slot', () => {
    const { node, writer } = writing();
    writer.request(20);
    writer.request(0);
    node.replica.next = 19;
    writer.writeIfDue(false);
    expect(node.written).toBe(0);
    node.replica.next = 20;
    writer.writeIfDue(false);
    expect(node.written).toBe(1);
  });
});

describe('a snapshot', () => {
  type WriterReplica = ConstructorParameters<typeof SnapshotWriter>[3];

  /** Executes one slot of a replica whose state is its slot number. The storage reads a checkpoint only when the test does. */
  const afterOneSlot = (fields: Partial<WriterReplica> = {}) => {
    const replica = {
      ...{ next: 0, checkpointSync: undefined, bytesOnDisk: undefined, onCheckpointDurable: vi.fn() },
      isOnDisk: fields.bytesOnDisk !== undefined,
      checkpoint: (): Uint8Array[] => [Uint8Array.of(replica.next)],
      ...fields,
    };
    const checkpoints: Extract<Effect, { effect: 'checkpoint' }>[] = [];
    const effects = new Effects((effect) => void (effect.effect === 'checkpoint' && checkpoints.push(effect)));
    const writer = new SnapshotWriter(new RoleBench('learner').context, effects, { slots: 1e9, bytes: 1e9 }, replica);
    replica.next = 1;
    writer.executed(1);
    writer.writeIfDue(false);
    return { replica, writer, checkpoints };
  };

  test('of a state machine that syncs its own files waits for that sync, and includes no later commands', () => {
    const checkpointSync = () => EMPTY;
    const { replica, checkpoints } = afterOneSlot({ bytesOnDisk: 1, checkpointSync });
    replica.next = 2;
    expect(checkpoints.map(({ state, after }) => [[...state], after])).toEqual([[[Uint8Array.of(1)], checkpointSync]]);
  });

  test('of any other state is serialized only when the storage reads it, and again if the storage starts over', () => {
    const { replica, checkpoints } = afterOneSlot({ bytesOnDisk: 1 });
    const readAt = (next: number): Uint8Array[] => {
      replica.next = next;
      return checkpoints.flatMap(({ state }) => [...state]);
    };
    expect([2, 3].map(readAt)).toEqual([[Uint8Array.of(2)], [Uint8Array.of(3)]]);
  });

  test('of an on-disk state is written after the first slot', () => {
    expect([{}, { bytesOnDisk: 0 }].map((fields) => afterOneSlot(fields).checkpoints.length)).toEqual([0, 1]);
  });

  test('is reported to the state machine only once it is durable', () => {
    const { replica, writer } = afterOneSlot({ bytesOnDisk: 1 });
    expect(replica.onCheckpointDurable).not.toHaveBeenCalled();
    writer.onDurable();
    expect(replica.onCheckpointDurable).toHaveBeenCalledOnce();
  });
});

test('reports the memory of its log after an on-disk state has closed, for the status of a stopped node', () => {
  const replica = {
    ...{ next: 0, checkpoint: () => [], checkpointSync: undefined, onCheckpointDurable: () => {}, isOnDisk: true },
    get bytesOnDisk(): number {
      throw new Error('the database is closed');
    },
  };
  const { context, effects } = new RoleBench('learner');
  const { logMemory } = new SnapshotWriter(context, effects, { slots: 1e9, bytes: 1e9 }, replica);
  logMemory.tail = { bytes: 500, hasReceivers: true };
  expect(logMemory.reclaimableBytes).toBe(500);
});

describe('over 20 slots', () => {
  type Setup = { slots?: number; bytesOnDisk?: number; draws?: number[]; memory?: ActorContext['memory'] };

  /** Returns a writer, and a function that executes 20 slots of 600 bytes and returns the ends of the snapshots written meanwhile. */
  const writerOf = ({ slots = 1e9, bytesOnDisk, draws = [], memory }: Setup) => {
    const t = new RoleBench('learner');
    const checkpoint = () => [new Uint8Array(3000)];
    const replica = {
      next: 0,
      checkpoint,
      checkpointSync: undefined,
      onCheckpointDurable: () => {},
      isOnDisk: bytesOnDisk !== undefined,
      bytesOnDisk,
    };
    let drawn = 0;
    const context = { ...t.context, random: { uint32: () => draws[drawn++] ?? 0 }, ...(memory && { memory }) };
    const writer = new SnapshotWriter(context, t.effects, { slots, bytes: 1e9 }, replica);
    const snapshotEnds = (): number[] => {
      const ends: number[] = [];
      for (replica.next = 1; replica.next <= 20; replica.next++) {
        t.now += 60_000;
        writer.executed(600);
        writer.writeIfDue(false);
        if (t.checkpoints.length === ends.length) continue;
        writer.onDurable();
        ends.push(writer.next);
      }
      return ends;
    };
    return { t, writer, snapshotEnds };
  };

  test.each<[string, Setup, number[]]>([
    ['after the configured number of slots', { slots: 8 }, [8, 16]],
    ['up to a quarter earlier, by a jitter that is drawn again each time', { slots: 8, draws: [2 ** 31, 0] }, [7, 15]],
    ['four times as often for an on-disk state', { slots: 24, bytesOnDisk: 1 }, [1, 7, 13, 19]],
    ['when the log exceeds its share of memory', { memory: { budgetBytes: 96_000, groups: 1, executed: () => {} } }, [6, 12, 18]],
  ])('snapshots are written %s', (_, setup, ends) => {
    expect(writerOf(setup).snapshotEnds()).toEqual(ends);
  });

  test('an on-disk state is not saved before the first one', () => {
    const { t, writer } = writerOf({ bytesOnDisk: 1 });
    writer.writeIfDue(false);
    expect(t.checkpoints).toEqual([]);
  });

  test('a gap in the local log causes only one snapshot', () => {
    const { writer, snapshotEnds } = writerOf({});
    writer.recordGap();
    expect(snapshotEnds()).toEqual([1]);
  });

  test('the written bytes are counted, so that a stopping node can show its progress', () => {
    const { writer, snapshotEnds } = writerOf({ slots: 8 });
    snapshotEnds();
    expect(writer.bytesWritten).toBe(6000);
  });
});
