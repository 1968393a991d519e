import { describe, expect, test, vi } from 'vitest';
import { ApplyLoop } from '../../../../../packages/core/src/consensus/multi-paxos/learner/apply-loop.js';
import { HealthContext } from '../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-context.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import type { Evidence } from '../../../../../packages/core/src/replication/health/health-transition.js';
import { type Entry, sizeOfEntry } from '../../../../../packages/core/src/replication/log/entry.js';
import { NONCE_BYTES } from '../../../../../packages/core/src/replication/log/session-table.js';
import { skippedCommandsEntry } from '../../../../../packages/core/src/replication/log/skipped-commands.js';
import { addressOf, kindsOf, membershipViewOf } from '../../fixtures.js';
import { ListMachine } from '../../list-machine.js';
import { RoleBench } from '../../role-bench.js';
import { batchOf, LOG_START, NOOP, permissionsOf, replicaOf } from './log-fixtures.js';

/** Returns an apply loop that has executed `LOG_START`. Each command takes `commandMs`, and the command "bad" throws. */
const executionOf = (commandMs = 0) => {
  const t = new RoleBench('learner');
  const machine = new ListMachine((command) => {
    t.now += commandMs;
    return command === 'bad';
  });
  const replica = replicaOf(machine);
  const snapshots = { executed: vi.fn(), size: 0 };
  const replay = { executed: vi.fn(), at: () => undefined };
  const guard = { awaitsMark: false, isBlocking: false, mayExecuteNextBatch: () => true, onBatchReturned: vi.fn(), replay };
  const host = { isFrozen: () => false, sendResults: vi.fn(), executed: vi.fn(), recoversFrom: () => false };
  const healthContext = new HealthContext(t.context, t.effects, membershipViewOf(), DEFAULTS.retry, replica, () => false);
  const permissions = permissionsOf(replica, { stopped: () => host.isFrozen(), awaitingCrashRecord: () => guard.isBlocking });
  const execution = new ApplyLoop(healthContext, DEFAULTS, snapshots, replay, guard as never, permissions, host);
  const proceed = vi.fn(() => execution.proceed());
  const resumeExecution = (): void => {
    execution.resume();
    proceed();
  };
  t.role = { 'synod:continueExecution': proceed, 'synod:resumeExecution': resumeExecution };
  execution.take(0, LOG_START);
  for (const spy of [snapshots.executed, replay.executed, host.executed]) spy.mockClear();
  return { t, machine, replica, execution, snapshots, replay, guard, host, proceed };
};

test('each executed entry reaches the tail, the replay check, the snapshot writer and the host, and each batch the crash guard', () => {
  const { execution, snapshots, replay, guard, host } = executionOf();
  const entries = [batchOf('x'), NOOP];
  execution.take(2, entries);
  expect([execution.entryAt(2), execution.entryAt(3), guard.onBatchReturned.mock.calls]).toEqual([...entries, [[2]]]);
  expect(snapshots.executed.mock.calls.flat()).toEqual(entries.map(sizeOfEntry));
  expect([replay.executed.mock.calls.map(([entry]) => entry), host.executed.mock.calls.length]).toEqual([entries, 2]);
});

test('a single entry that is next in order is executed at once, whatever the time', () => {
  const { t, execution, replica } = executionOf();
  t.now = 1000;
  execution.take(2, [NOOP]);
  expect(replica.next).toBe(3);
});

test('entries that overlap the executed ones are executed once', () => {
  const { execution, machine } = executionOf();
  for (const entries of [[batchOf('x')], [batchOf('x'), batchOf('y', 2)]]) execution.take(2, entries);
  expect(machine.applied).toEqual(['x', 'y']);
});

test('another entry for an executed or buffered slot fails an assertion', () => {
  const { execution, guard } = executionOf();
  guard.isBlocking = true;
  execution.take(2, [batchOf('x')]);
  for (const slot of [1, 2]) expect(() => execution.take(slot, [NOOP])).toThrow('a chosen slot never changes its value');
});

test('execution yields after 5 ms, and schedules another turn only while the next entry is buffered', () => {
  const { t, execution, replica, proceed } = executionOf(2.5);
  execution.take(
    2,
    Array.from({ length: 7 }, (_, i) => batchOf('x', i + 1)),
  );
  execution.take(20, [NOOP]);
  expect(replica.next).toBe(5);
  execution.proceed();
  expect(replica.next).toBe(8);
  t.receive({ kind: 'synod:continueExecution' });
  expect([replica.next, proceed.mock.calls.length]).toEqual([9, 2]);
});

test.each<[string, (bench: ReturnType<typeof executionOf>, isOn: boolean) => unknown]>([
  [
    'the state is in doubt',
    ({ replica }, isOn) =>
      replica.health.report(isOn ? { kind: 'suspected', cause: 'outvoted', slot: 0, reason: '' } : { kind: 'cleared', cause: 'outvoted' }),
  ],
  ['the crash guard blocks', ({ guard }, isBlocking) => Object.assign(guard, { isBlocking })],
  ['the crash guard does not admit the batch', ({ guard }, isOn) => Object.assign(guard, { mayExecuteNextBatch: () => !isOn })],
  ['the final snapshot is being written', ({ host }, isOn) => Object.assign(host, { isFrozen: () => isOn })],
  ['the state machine is busy', ({ replica }, isOn) => vi.spyOn(replica, 'isBusy', 'get').mockReturnValue(isOn)],
])('a batch stays buffered while %s', (reason, set) => {
  const bench = executionOf();
  const { t, execution, machine } = bench;
  set(bench, true);
  execution.take(2, [batchOf('x')]);
  execution.proceed();
  expect([machine.applied, execution.missing, t.timers.busy]).toEqual([[], 3, reason.endsWith('busy') ? 2 : undefined]);
  set(bench, false);
  execution.proceed();
  expect(machine.applied).toEqual(['x']);
});

test('the reorder buffer may exceed its limit only while a skip entry is awaited', () => {
  const { execution, guard } = executionOf();
  const many = new Array<Entry>(8193).fill(NOOP);
  expect(execution.take(3, many)).toBe(false);
  guard.awaitsMark = true;
  expect(execution.take(3, many)).toBe(true);
});

test('after a snapshot is installed, execution continues from its slot and frees the buffered entries below it', () => {
  const { execution, replica } = executionOf();
  const large = { ...NOOP, payload: new Uint8Array(40 << 20) };
  execution.take(3, [large]);
  const donor = replicaOf();
  for (const entry of [...LOG_START, NOOP, NOOP, NOOP]) donor.execute(entry);
  replica.restore(donor.snapshot());
  expect(() => execution.take(5, [NOOP])).toThrow('slots execute in order');
  execution.installed();
  execution.take(5, [NOOP]);
  execution.proceed();
  expect([replica.next, execution.take(9, [large])]).toEqual([6, true]);
});

test.each<[string, (execution: ApplyLoop) => unknown]>([
  ['has thrown', (execution) => execution.take(2, [batchOf('bad')])],
  [
    'may have a skip entry',
    (execution) => {
      execution.throws.onSkipMark(2, 9);
      execution.take(2, [batchOf('x')]);
    },
  ],
])('an installed snapshot ends the wait for the verdict on a batch that %s', (_, pause) => {
  const { t, execution, replica, machine } = executionOf();
  pause(execution);
  expect(execution.awaitsMark).toBe(true);
  const donor = replicaOf();
  for (const entry of [...LOG_START, batchOf('x')]) donor.execute(entry);
  replica.restore(donor.snapshot());
  execution.installed();
  execution.take(3, [batchOf('y', 2)]);
  expect([machine.applied, execution.awaitsMark, t.timers.throws]).toEqual([['x', 'y'], false, undefined]);
});

test.each<[string, Evidence]>([
  ['is quarantined', { kind: 'halted', cause: 'crashed', slot: 2, reason: '' }],
  ['needs a snapshot', { kind: 'confirmed', cause: 'threw', slot: 2, reason: '', donors: ['b'], next: 3 }],
])('a replica that %s executes no entry', (_, evidence) => {
  const { execution, replica } = executionOf();
  replica.health.report(evidence);
  execution.take(2, [NOOP]);
  expect(replica.next).toBe(2);
});

test('a slot whose replay differs gets no reply, and is not served to other learners', () => {
  const { execution, replica, replay, host } = executionOf();
  replay.executed.mockImplementation(() => replica.health.report({ kind: 'suspected', cause: 'outvoted', slot: 2, reason: '' }));
  execution.take(2, [batchOf('x', 1, { learner: 'a' })]);
  expect([host.sendResults.mock.calls, execution.entryAt(2)]).toEqual([[], undefined]);
});

describe('an error', () => {
  const fail = (): never => {
    throw new Error('broken');
  };

  test('of the replica is thrown, unless the host repairs the state', () => {
    const [thrown, repaired] = [executionOf(), executionOf()];
    for (const { replica } of [thrown, repaired]) vi.spyOn(replica, 'execute').mockImplementation(fail);
    expect(() => thrown.execution.take(2, [batchOf('x')])).toThrow('broken');
    repaired.host.recoversFrom = () => true;
    repaired.execution.take(2, [batchOf('x')]);
    expect(repaired.guard.onBatchReturned.mock.calls).toEqual([[2]]);
  });

  test('of a state machine that lacks a resource leaves the batch buffered, and it is tried again under the same verdict', () => {
    const { t, execution, replica, machine } = executionOf();
    const stallReason = vi.spyOn(replica, 'stallReason', 'get').mockReturnValue('the disk is full');
    vi.spyOn(replica, 'execute').mockImplementationOnce(fail);
    execution.take(2, [batchOf('x'), batchOf('y', 2), skippedCommandsEntry(0, '1.a', { slot: 2, commands: [0] })]);
    execution.proceed();
    expect([machine.applied, t.timers.busy, replica.health.isServing]).toEqual([[], 100, true]);
    stallReason.mockRestore();
    execution.proceed();
    expect(machine.applied).toEqual(['y']);
  });

  test('after the slot has taken effect is fatal, even if the state machine lacks a resource', () => {
    const { execution, replica } = executionOf();
    const execute = replica.execute.bind(replica);
    vi.spyOn(replica, 'stallReason', 'get').mockReturnValue('the disk is full');
    vi.spyOn(replica, 'execute').mockImplementation((entry) => {
      execute(entry);
      return fail();
    });
    expect(() => execution.take(2, [batchOf('x')])).toThrow('broken');
  });

  test('of a command clears the crash guard, and is handled only once the guard no longer blocks', () => {
    const handled = [false, true].map((isBlocking) => {
      const { execution, guard } = executionOf();
      const threw = vi.spyOn(execution.throws, 'onBatchThrew').mockImplementation(() => {});
      guard.onBatchReturned.mockImplementation(() => Object.assign(guard, { isBlocking }));
      execution.take(2, [batchOf('bad')]);
      return threw.mock.calls.length;
    });
    expect(handled).toEqual([1, 0]);
  });
});

describe('a peer at which an executed batch throws learns whether this learner has replied to it', () => {
  const answeredAt = ({ t, execution }: ReturnType<typeof executionOf>, slot: number): boolean | undefined => {
    execution.throws.onThrowReport({ kind: 'synod:throwReport', slot, commands: [0], found: false }, { node: 'b' });
    return t.take('synod:peerExecutedBatch')[0]?.answered;
  };

  test('from the entry, while that is retained', () => {
    const bench = executionOf();
    bench.execution.replyBelow(3);
    bench.execution.take(2, [batchOf('x'), batchOf('y', 2), batchOf('z', 3, { learner: 'a' })]);
    expect([2, 3, 4, 5].map((slot) => answeredAt(bench, slot))).toEqual([true, false, true, undefined]);
  });

  test('and must assume so once the entry is gone', () => {
    const bench = executionOf();
    bench.execution.take(2, [batchOf('x')]);
    bench.execution.tail.reset(3);
    bench.execution.take(3, [batchOf('y', 2)]);
    expect([2, 3].map((slot) => answeredAt(bench, slot))).toEqual([true, false]);
  });
});

describe('a reply', () => {
  test('is sent for slots that the local leader decided, and for entries that name this learner', () => {
    const { execution, host } = executionOf();
    execution.replyBelow(3);
    execution.take(2, [batchOf('v'), batchOf('w', 2), batchOf('x', 3, { learner: 'a' }), batchOf('y', 4, { learner: 'a', origin: '' })]);
    expect(host.sendResults.mock.calls).toMatchObject([
      [addressOf('b', 'proposer'), { session: 1, seq: 1, status: 'executed', index: 3, nonce: { length: 0 }, time: 0 }],
      [addressOf('b', 'proposer'), { seq: 3, index: 5 }],
    ]);
  });

  test('to an opening has the nonce and the session, and the log time only if the client supports it', () => {
    const { t, execution } = executionOf();
    const open = (bytes: number): Entry => ({ ...(LOG_START[1] as Entry), time: 7, learner: 'a', payload: new Uint8Array(bytes).fill(1) });
    execution.take(2, [open(NONCE_BYTES), open(NONCE_BYTES + 1)]);
    expect(t.take('reply')).toMatchObject([
      { status: 'opened', session: 2, nonce: open(NONCE_BYTES).payload, time: undefined },
      { status: 'opened', session: 3, time: 7 },
    ]);
  });

  test('to an outcome query follows its ballot, but only if the barrier of that ballot is executed', () => {
    const kindsAfter = (fields: Partial<Entry>): string[] => {
      const { t, execution } = executionOf();
      execution.take(2, [batchOf('x', 1, { learner: 'a', time: 9, ...fields })]);
      return kindsOf(t.take('synod:deadlineMissed', 'reply'));
    };
    expect([{ until: 0 }, { until: 5 }, { until: 0, firstBallot: '2.z' }, {}].map(kindsAfter)).toEqual([
      ['synod:deadlineMissed', 'reply'],
      ['reply'],
      ['reply'],
      [],
    ]);
  });
});

test.each([
  ['in the same message', 2],
  ['in an earlier message', 3],
])('a skip entry %s is registered before the batch that it cancels is executed', (_, first) => {
  const { execution, machine, replica } = executionOf();
  const entries = [batchOf('x'), skippedCommandsEntry(0, '1.a', { slot: 2, commands: [0] })];
  execution.take(first, entries.slice(first - 2));
  execution.take(2, entries.slice(0, 1));
  execution.proceed();
  expect([replica.next, machine.applied]).toEqual([4, []]);
});

test('the tail keeps 10 000 entries even if the option is smaller', () => {
  const { execution } = executionOf();
  execution.take(2, new Array<Entry>(2000).fill(NOOP));
  expect(execution.entryAt(0)).toBe(LOG_START[0]);
});
