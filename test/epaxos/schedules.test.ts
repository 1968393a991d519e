import { describe, expect, test } from 'vitest';
import { Schedule } from './schedule.js';

/** Expects that all nodes have executed the same commands, and returns them. */
const everywhere = (s: Schedule): readonly string[] => {
  const [first = [], ...others] = s.executed.values();
  for (const other of others) expect(other).toEqual(first);
  return first;
};

describe('the fast path', () => {
  test('commits after one round trip if all nodes but one report no conflict', () => {
    const s = new Schedule('A,B,C,D,E').submit('A', 'x');
    s.ask('preAccept', 'A', 'B,C');
    expect(s.executed.get('A')).toEqual([]);
    s.ask('preAccept', 'A', 'D');
    expect(s.executed.get('A')).toEqual(['x']);
    s.deliverAll();
    expect(everywhere(s)).toEqual(['x']);
  });

  test('is abandoned once a reply reports a conflict, regardless of later replies', () => {
    const s = new Schedule('A,B,C,D,E').submit('A', 'x').submit('E', 'y');
    s.ask('preAccept', 'A', 'B,E');
    expect(s.executed.get('A')).toEqual([]);
    s.ask('preAccept', 'A', 'C,D');
    expect(s.executed.get('A')).toEqual([]);
    s.deliverAll();
    expect(everywhere(s)).toHaveLength(2);
  });
});

test('S7.1: recovery picks the accepted value with the highest vote ballot, regardless of later promises', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').submit('B', 'y');
  const [x, alone, afterY] = [0, [0, 0, 0], [0, 1, 0]];
  s.deliver('preAccept', 'A', 'C', 'acceptor');
  // C, which does not know y, accepts x without dependencies. No other node receives that.
  s.lose().expireRecoveryTimer('C');
  s.deliver('prepare', 'C', 'B', 'acceptor');
  s.ask('prepare', 'C', 'A').ask('preAccept', 'C', 'A').lose();
  // A and B accept that x depends on y. That is chosen, but no node learns it.
  s.expireRecoveryTimer('B').ask('prepare', 'B', 'A').ask('preAccept', 'B', 'A');
  s.deliver('accept', 'B', 'A', 'acceptor');
  s.lose();
  // C and A promise twice before the next proposal. C restarts each time, or it would resume its earlier recovery.
  s.restart('C').deliverAll().expireRecoveryTimer('C').deliver('prepare', 'C', 'A', 'acceptor');
  s.lose().restart('C').deliverAll().expireRecoveryTimer('C').ask('prepare', 'C', 'A');
  const picks = s.picks.filter(({ instance }) => instance === x);
  expect(picks).toMatchObject([
    { rule: 'begun', dependencies: alone },
    { rule: 'begun', dependencies: alone },
    { rule: 'accepted', dependencies: afterY },
  ]);
  s.runFor(20_000);
  expect(everywhere(s).toSorted()).toEqual(['x', 'y']);
});

test('S7.2: of two concurrent commands, one depends on the other, and all nodes execute them in the same order', () => {
  const s = new Schedule('A,B,C,D,E').submit('A', 'x').submit('E', 'y');
  s.deliver('preAccept', 'A', 'B,C');
  s.deliver('preAccept', 'E', 'D');
  s.deliverAll();
  expect(everywhere(s).toSorted()).toEqual(['x', 'y']);
});

describe('a fast-path commit whose owner crashed before announcing it', () => {
  const committed = (): Schedule => {
    const s = new Schedule('A,B,C,D,E').submit('E', 'y').submit('A', 'x');
    s.ask('preAccept', 'A', 'B,C,D');
    expect(s.executed.get('A')).toEqual(['x']);
    s.deliver('preAccept', 'A', 'E');
    return s.lose();
  };

  test('S7.3: is recovered from three replies, although one of them added a dependency', () => {
    const s = committed().expireRecoveryTimer('C');
    s.ask('prepare', 'C', 'D,E');
    expect(s.picks).toMatchObject([{ instance: 0, rule: 'fast', dependencies: [0, 0, 0, 0, 0] }]);
    s.ask('accept', 'C', 'D,E');
    expect(s.executed.get('C')).toEqual(['x']);
    s.runFor(5000);
    expect(everywhere(s)).toEqual(['x', 'y']);
  });

  test('S7.4: is reported by the restarted owner in reply to a Prepare', () => {
    const s = committed().restart('A').runFor(0).lose().expireRecoveryTimer('C');
    s.deliver('prepare', 'C', 'A', 'acceptor');
    s.deliver('commit', 'A', 'C');
    expect(s.executed.get('C')).toEqual(['x']);
    expect(s.picks).toEqual([]);
  });
});

describe('S7.5', () => {
  test('three commands in a dependency cycle are executed in the same order everywhere', () => {
    const s = new Schedule('A,B,C').submit('A', 'x').submit('B', 'y').submit('C', 'z');
    s.ask('preAccept', 'A', 'B').ask('preAccept', 'B', 'C').ask('preAccept', 'C', 'A');
    s.deliverAll();
    expect(everywhere(s).toSorted()).toEqual(['x', 'y', 'z']);
    expect(s.largestCycle).toBe(3);
  });

  test('a late PreAccept for an instance that became a no-op is refused, and its command is executed once in another instance', () => {
    const s = new Schedule('A,B,C').submit('A', 'x');
    const late = s.take(({ message }) => message.kind === 'preAccept');
    // B learns of the first instance only from the dependencies of the second.
    s.submit('A', 'y').deliver('preAccept', 'A', 'B', 'acceptor');
    s.lose().expireRecoveryTimer('B');
    s.take(({ to }) => to.node === 'A');
    s.ask('prepare', 'B', 'C');
    expect(s.picks).toMatchObject([{ instance: 0, rule: 'nothing' }, { instance: 3 }]);
    s.wire.push(...late);
    s.deliver('preAccept', 'A', 'C', 'acceptor');
    expect(s.onWire()).toContain('C→A.leader refused');
    s.runFor(20_000);
    expect(everywhere(s).toSorted()).toEqual(['x', 'y']);
  });
});
