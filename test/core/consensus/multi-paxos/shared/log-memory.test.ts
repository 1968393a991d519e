import { expect, test } from 'vitest';
import { LogTruncationPolicy } from '../../../../../packages/core/src/consensus/multi-paxos/leader/log-truncation-policy.js';
import { logTailFor } from '../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/log-tail.js';
import {
  LogMemory,
  logShareBytes,
  trackVotes,
  withinRetentionBudget,
} from '../../../../../packages/core/src/consensus/multi-paxos/shared/log-memory.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { ChangeLog } from '../../../../../packages/core/src/replication/log/change-log.js';
import { EntryType, emptyEntry } from '../../../../../packages/core/src/replication/log/entry.js';

const MIB = 1024 * 1024;
const SNAPSHOT_BYTES = DEFAULTS.snapshot.bytes;

const contextOf = (budgetMib: number, groups: number, headroomMib = Number.POSITIVE_INFINITY) => {
  let instance: unknown;
  return {
    memory: { budgetBytes: budgetMib * MIB, groups, executed: () => {}, logHeadroomBytes: () => headroomMib * MIB },
    shared: <T>(type: new () => T): T => (instance ??= new type()) as T,
  };
};

/** Executes commands of 1 MiB in the busy groups in turn, and returns the MiB that all groups hold when the first snapshot is due. */
const loggedUntilSnapshot = ({
  budgetMib = 16_000,
  groups = 1,
  busy = groups,
  stateMib = 0,
  headroomMib,
}: Record<string, number>): number => {
  const context = contextOf(budgetMib, groups, headroomMib);
  const logs = Array.from({ length: groups }, () => new LogMemory(context, SNAPSHOT_BYTES, () => stateMib * MIB));
  for (let total = 1; ; total++) {
    const log = logs[total % busy]!;
    log.addExecutedBytes(MIB);
    if (log.isExceeded(1)) return total;
  }
};

test.each([
  ['one group keeps 64 MiB of log', {}, 64],
  ['32 groups keep no more than one', { groups: 32 }, 64],
  ['a busy group uses the shares of idle ones', { groups: 32, busy: 1 }, 64],
  ['a small budget lowers the limit', { budgetMib: 128 }, 8],
  ['a snapshot waits for as much log as it writes', { budgetMib: 512, stateMib: 50 }, 50],
  ['the log of a large state stays within an eighth of the budget', { budgetMib: 512, stateMib: 300 }, 64],
  ['large states share that eighth once their logs exceed the budget', { budgetMib: 512, groups: 8, stateMib: 40, headroomMib: 100 }, 57],
])('%s', (_, node, mebibytes) => {
  expect(loggedUntilSnapshot(node)).toBe(mebibytes);
});

test('a snapshot delays commands only while the logs exceed the budget, so that the headroom outlasts it', () => {
  const ratesWith = (headroomMib: number) => {
    const log = new LogMemory(contextOf(512, 1, headroomMib), SNAPSHOT_BYTES, () => 300 * MIB);
    log.onSnapshotStarted();
    log.onSnapshotDurable(4000);
    const between = log.maxBytesPerSecond();
    log.onSnapshotStarted();
    return [between, log.maxBytesPerSecond()];
  };
  expect([Number.POSITIVE_INFINITY, 80, 0].map(ratesWith)).toEqual([
    [undefined, undefined],
    [undefined, 10 * MIB],
    [undefined, MIB],
  ]);
});

test('the votes are reclaimable, and so is the data that commands overwrite during a snapshot', () => {
  const context = contextOf(512, 1);
  const log = new LogMemory(context, SNAPSHOT_BYTES, () => 300 * MIB);
  trackVotes(context, { bytes: 50 * MIB, size: 0 });
  log.tail = { bytes: 20 * MIB, hasReceivers: false };
  log.onSnapshotStarted();
  log.addExecutedBytes(10 * MIB);
  expect(log.reclaimableBytes / MIB).toBeCloseTo(60);
  log.onSnapshotDurable(1);
  expect(log.reclaimableBytes / MIB).toBe(50);
  log.tail = { bytes: 70 * MIB, hasReceivers: true };
  expect(log.reclaimableBytes / MIB).toBe(140);
});

test('only a group above its own share takes a snapshot, and that frees its log for the others', () => {
  const context = contextOf(16_000, 2);
  const [busy, quiet] = [0, 1].map(() => new LogMemory(context, SNAPSHOT_BYTES, () => 0)) as [LogMemory, LogMemory];
  busy.addExecutedBytes(60 * MIB);
  quiet.addExecutedBytes(10 * MIB);
  expect([busy.isExceeded(1), quiet.isExceeded(1)]).toEqual([true, false]);
  busy.onSnapshotStarted();
  quiet.addExecutedBytes(40 * MIB);
  expect(quiet.isExceeded(1)).toBe(false);
  quiet.addExecutedBytes(20 * MIB);
  expect([busy.isExceeded(1), quiet.isExceeded(1)]).toEqual([false, true]);
});

test('the log of a node may reach 64 MiB, or a larger snapshot interval', () => {
  expect([8, 200].map((mib) => logShareBytes(contextOf(16_000, 1), mib * MIB) / MIB)).toEqual([64, 200]);
});

test('at most a quarter of the budget is retained for the receiver of a snapshot', () => {
  expect([10, 500].map((mib) => withinRetentionBudget(contextOf(400, 1), mib * MIB) / MIB)).toEqual([10, 100]);
});

test("the tail of a large state may exceed the group's share, up to an eighth of that state and half a snapshot interval", () => {
  const keptMib = (stateMib: number): number => {
    const tail = logTailFor(contextOf(16_000, 32), DEFAULTS, { next: 0, changes: new ChangeLog() }, { size: stateMib * MIB });
    const entry = { ...emptyEntry(EntryType.Noop, 0), payload: new Uint8Array(MIB - 1000) };
    for (let slot = 0; slot < 50; slot++) tail.push(entry);
    return 50 - tail.first;
  };
  expect([0, 80, 8000].map(keptMib)).toEqual([1, 10, 32]);
});

test('a node without a budget sets no limit', () => {
  const log = new LogMemory({}, SNAPSHOT_BYTES, () => 0);
  log.addExecutedBytes(1e12);
  expect(log.isExceeded(1)).toBe(false);
});

test("the entries for lagging learners and change feeds fit into a group's share", () => {
  const context = contextOf(16_000, 32);
  const shareBytes = logShareBytes(context, SNAPSHOT_BYTES);
  const changes = new ChangeLog();
  const tail = logTailFor(context, DEFAULTS, { next: 0, changes }, { size: 0 });
  const truncation = new LogTruncationPolicy(['a'], 1, DEFAULTS.tail, DEFAULTS.logBytes, shareBytes / 2);
  const payload = new Uint8Array(100_000);
  for (let slot = 0; slot < 100; slot++) {
    tail.push({ ...emptyEntry(EntryType.Noop, 0), payload });
    changes.add({ slot, commands: payload, results: new Uint8Array(0) } as Parameters<ChangeLog['add']>[0]);
    truncation.proposed(slot, payload.length);
  }
  truncation.snapshotted('a', 100);
  expect([100 - tail.first, 100 - changes.first, 100 - truncation.below]).toEqual([10, 20, 10]);
});
