import { expect, test } from 'vitest';
import { ConflictIndex } from '../../../packages/epaxos/src/acceptor/conflict-index.js';
import { InstanceTable } from '../../../packages/epaxos/src/acceptor/instance-table.js';
import { NO_OP } from '../../../packages/epaxos/src/command.js';
import { WILDCARD_CLASS } from '../../../packages/epaxos/src/conflict-keys.js';
import type { PreAccept, Prepare } from '../../../packages/epaxos/src/messages.js';
import { Schedule } from '../schedule.js';

/** Returns the messages in flight from this acceptor. */
const from = (s: Schedule, node: string) =>
  s.wire.filter(({ from: { node: at, role } }) => at === node && role === 'acceptor').map(({ message }) => message);

test('an acceptor repeats its reply to a duplicate PreAccept, even if it has seen a conflict since', () => {
  const s = new Schedule('A,B,C').submit('A', 'x');
  const [asked] = s.wire.filter(({ to }) => to.node === 'B');
  s.deliver('preAccept', 'A', 'B');
  const [first] = from(s, 'B');
  s.submit('C', 'y').deliver('preAccept', 'C', 'B');
  s.take(({ from: { node } }) => node === 'B');
  s.deliverEnvelope(asked!);
  expect(from(s, 'B')).toEqual([first]);
});

test('an acceptor ignores a late PreAccept for an instance that it has accepted', () => {
  const s = new Schedule('A,B,C,D,E').submit('A', 'x').submit('E', 'y');
  const [late] = s.wire.filter(({ to, message }) => to.node === 'B' && message.kind === 'preAccept');
  s.ask('preAccept', 'A', 'B,E').deliver('accept', 'A', 'B', 'acceptor');
  s.lose().deliverEnvelope(late!);
  expect(from(s, 'B')).toEqual([]);
});

test('a duplicate Accept is persisted once', () => {
  const s = new Schedule('A,B,C,D,E').submit('A', 'x').submit('E', 'y').ask('preAccept', 'A', 'B,E');
  const [asked] = s.wire.filter(({ to, message }) => to.node === 'B' && message.kind === 'accept');
  const written = () => [...s.deliverEnvelope(asked!).storedData('B').roles.get('acceptor')!.records].length;
  expect(written()).toBe(written());
  expect(from(s, 'B').map(({ kind }) => kind)).toEqual(['accepted', 'accepted']);
});

test('an owner does not commit on the fast path after it has promised a recovery ballot', () => {
  const s = new Schedule('A,B,C').submit('A', 'x');
  s.deliver('preAccept', 'A', 'B,C');
  s.expireRecoveryTimer('C').deliver('prepare', 'C', 'A', 'acceptor');
  s.deliver('preAccepted', 'B,C', 'A');
  expect(s.executed.get('A')).toEqual([]);
  s.runFor(20_000);
  for (const node of 'ABC') expect(s.executed.get(node)).toEqual(['x']);
});

test('an acceptor that has lost its data does not answer quorum reads', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').deliverAll().restart('B', 'lost').lose();
  s.read('A', () => {}).deliver('survey', 'A', 'B');
  expect(from(s, 'B').map(({ kind }) => kind)).not.toContain('surveyed');
});

test('a recovery that was preempted retries above the promised ballot', () => {
  const s = new Schedule('A,B,C').submit('A', 'x');
  s.deliver('preAccept', 'A', 'C');
  s.lose().sendBetween('A', 'C', 'acceptor', { kind: 'outbid', instance: 0, promised: 20 }).expireRecoveryTimer('C');
  const ballots = s.wire.flatMap(({ message }) => (message.kind === 'prepare' ? [(message as unknown as Prepare).ballot] : []));
  expect(ballots).toHaveLength(2);
  expect(Math.min(...ballots)).toBeGreaterThan(20);
});

test("a node's snapshot no longer permits truncation once that node has lost its data", () => {
  const kept = (...savedByB: readonly (readonly number[])[]): unknown => {
    const s = new Schedule('A,B,C', { snapshot: 4 });
    for (let i = 0; i < 6; i++) s.submit('A', `x${i}`).deliverAll();
    for (const saved of savedByB) s.sendBetween('B', 'A', 'acceptor', { kind: 'progress', committed: [6, 0, 0], saved });
    return s.sendFromClient('A', 'acceptor', { kind: 'saved', executed: [6, 0, 0] }).gauges('A', 'acceptor').kept;
  };
  expect(kept([6, 0, 0])).toBe(4);
  expect(kept([6, 0, 0], [0, 0, 0])).toBe(6);
});

test('a late commit does not restore a truncated instance', () => {
  const s = new Schedule('A,B,C', { snapshot: 1 });
  for (let i = 0; i < 6; i++) s.submit('A', `x${i}`).deliverAll();
  const late = s.submit('A', 'late').take(({ message }) => message.kind === 'preAccept');
  s.sendBetween('B', 'A', 'acceptor', { kind: 'progress', committed: [6, 0, 0], saved: [6, 0, 0] });
  const { kept } = s.gauges('A', 'acceptor');
  const { command, dependencies } = late[0]!.message as unknown as PreAccept;
  s.sendBetween('B', 'A', 'acceptor', { kind: 'commit', instance: 0, command, dependencies });
  expect(s.gauges('A', 'acceptor').kept).toBe(kept);
});

test('decided instances stay decided when a snapshot with fewer of them is installed', () => {
  const table = new InstanceTable(2);
  const state = { promised: 0, voted: 0, status: 'committed', command: NO_OP, dependencies: [0, 0], unchanged: true } as const;
  for (const instance of [0, 2]) table.set(instance, state);
  table.markCoveredBySnapshot([1, 1]);
  expect([table.decided, table.skipped]).toEqual([
    [2, 1],
    [0, 1],
  ]);
});

test('a no-op has no dependencies, and no command depends on it', () => {
  const all = { ...NO_OP, type: 'command', classes: [WILDCARD_CLASS] } as const;
  const interference = new ConflictIndex(2);
  interference.add(0, NO_OP, [0, 0]);
  expect(interference.dependenciesOf(all)).toEqual([0, 0]);
  interference.add(1, all, [0, 0]);
  expect(interference.dependenciesOf(NO_OP)).toEqual([0, 0]);
  expect(interference.dependenciesOf(all)).toEqual([0, 1]);
});
