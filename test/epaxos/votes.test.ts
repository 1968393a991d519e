import { expect, test } from 'vitest';
import { ConflictIndex } from '../../packages/epaxos/src/acceptor/conflict-index.js';
import { InstanceTable } from '../../packages/epaxos/src/acceptor/instance-table.js';
import { NO_OP } from '../../packages/epaxos/src/command.js';
import { WILDCARD_CLASS } from '../../packages/epaxos/src/conflict-keys.js';
import type { PreAccept, Prepare } from '../../packages/epaxos/src/messages.js';
import { Schedule } from './schedule.js';

/** What lies on the wire from this acceptor. */
const from = (s: Schedule, node: string) =>
  s.wire.filter(({ from: { node: at, role } }) => at === node && role === 'acceptor').map(({ message }) => message);

test('an acceptor that is asked again gives the same answer, whatever it has heard of since', () => {
  const s = new Schedule('A,B,C').submit('A', 'x');
  const [asked] = s.wire.filter(({ to }) => to.node === 'B');
  s.deliver('preAccept', 'A', 'B');
  const [first] = from(s, 'B');
  s.submit('C', 'y').deliver('preAccept', 'C', 'B');
  s.take(({ from: { node } }) => node === 'B');
  s.hand(asked!);
  expect(from(s, 'B')).toEqual([first]);
});

test('an acceptor that has accepted an instance no longer says what it interferes with', () => {
  const s = new Schedule('A,B,C,D,E').submit('A', 'x').submit('E', 'y');
  const [late] = s.wire.filter(({ to, message }) => to.node === 'B' && message.kind === 'preAccept');
  s.ask('preAccept', 'A', 'B,E').deliver('accept', 'A', 'B', 'acceptor');
  s.lose().hand(late!);
  expect(from(s, 'B')).toEqual([]);
});

test('an accept that comes twice is written to disk once', () => {
  const s = new Schedule('A,B,C,D,E').submit('A', 'x').submit('E', 'y').ask('preAccept', 'A', 'B,E');
  const [asked] = s.wire.filter(({ to, message }) => to.node === 'B' && message.kind === 'accept');
  const written = () => [...s.hand(asked!).left('B').roles.get('acceptor')!.records].length;
  expect(written()).toBe(written());
  expect(from(s, 'B').map(({ kind }) => kind)).toEqual(['accepted', 'accepted']);
});

test('an owner does not commit on the fast path what it has promised to somebody who sees to it', () => {
  const s = new Schedule('A,B,C').submit('A', 'x');
  s.deliver('preAccept', 'A', 'B,C');
  s.see('C').deliver('prepare', 'C', 'A', 'acceptor');
  s.deliver('preAccepted', 'B,C', 'A');
  expect(s.executed.get('A')).toEqual([]);
  s.runFor(20_000);
  for (const node of 'ABC') expect(s.executed.get(node)).toEqual(['x']);
});

test('an acceptor that has lost its data does not say what a read must wait for', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').deliverAll().restart('B', 'lost').lose();
  s.read('A', () => {}).deliver('survey', 'A', 'B');
  expect(from(s, 'B').map(({ kind }) => kind)).not.toContain('surveyed');
});

test('whoever was refused for a higher promise asks at a higher ballot the next time', () => {
  const s = new Schedule('A,B,C').submit('A', 'x');
  s.deliver('preAccept', 'A', 'C');
  s.lose().says('A', 'C', 'acceptor', { kind: 'outbid', instance: 0, promised: 20 }).see('C');
  const ballots = s.wire.flatMap(({ message }) => (message.kind === 'prepare' ? [(message as unknown as Prepare).ballot] : []));
  expect(ballots).toHaveLength(2);
  expect(Math.min(...ballots)).toBeGreaterThan(20);
});

test('a snapshot does not count any more once its node has lost its data', () => {
  const kept = (...toldByB: readonly (readonly number[])[]): unknown => {
    const s = new Schedule('A,B,C', { snapshot: 4 });
    for (let i = 0; i < 6; i++) s.submit('A', `x${i}`).deliverAll();
    for (const saved of toldByB) s.says('B', 'A', 'acceptor', { kind: 'progress', committed: [6, 0, 0], saved });
    return s.say('A', 'acceptor', { kind: 'saved', executed: [6, 0, 0] }).gauges('A', 'acceptor').kept;
  };
  expect(kept([6, 0, 0])).toBe(4);
  expect(kept([6, 0, 0], [0, 0, 0])).toBe(6);
});

test('a decision that comes late does not bring back what is forgotten', () => {
  const s = new Schedule('A,B,C', { snapshot: 1 });
  for (let i = 0; i < 6; i++) s.submit('A', `x${i}`).deliverAll();
  const late = s.submit('A', 'late').take(({ message }) => message.kind === 'preAccept');
  s.says('B', 'A', 'acceptor', { kind: 'progress', committed: [6, 0, 0], saved: [6, 0, 0] });
  const { kept } = s.gauges('A', 'acceptor');
  const { command, dependencies } = late[0]!.message as unknown as PreAccept;
  s.says('B', 'A', 'acceptor', { kind: 'commit', instance: 0, command, dependencies });
  expect(s.gauges('A', 'acceptor').kept).toBe(kept);
});

test('what is decided here stays so when another state is taken over that has less of it', () => {
  const table = new InstanceTable(2);
  const state = { promised: 0, voted: 0, status: 'committed', command: NO_OP, dependencies: [0, 0], unchanged: true } as const;
  for (const instance of [0, 2]) table.set(instance, state);
  table.skip([1, 1]);
  expect([table.decided, table.skipped]).toEqual([
    [2, 1],
    [0, 1],
  ]);
});

test('a no-op waits for nothing, and nothing waits for it', () => {
  const all = { ...NO_OP, type: 'command', classes: [WILDCARD_CLASS] } as const;
  const interference = new ConflictIndex(2);
  interference.add(0, NO_OP, [0, 0]);
  expect(interference.dependenciesOf(all)).toEqual([0, 0]);
  interference.add(1, all, [0, 0]);
  expect(interference.dependenciesOf(NO_OP)).toEqual([0, 0]);
  expect(interference.dependenciesOf(all)).toEqual([0, 1]);
});
