import { describe, expect, test } from 'vitest';
import { Schedule } from './schedule.js';

/** What all nodes have executed, which must be the same. */
const everywhere = (s: Schedule): readonly string[] => {
  const [first = [], ...others] = s.executed.values();
  for (const other of others) expect(other).toEqual(first);
  return first;
};

describe('the fast path', () => {
  test('commits after one round trip, once all but one know the command and nothing that interferes', () => {
    const s = new Schedule('A,B,C,D,E').submit('A', 'x');
    s.ask('preAccept', 'A', 'B,C');
    expect(s.executed.get('A')).toEqual([]);
    s.ask('preAccept', 'A', 'D');
    expect(s.executed.get('A')).toEqual(['x']);
    s.deliverAll();
    expect(everywhere(s)).toEqual(['x']);
  });

  test('is left where somebody knows of another command, whatever others answer later', () => {
    const s = new Schedule('A,B,C,D,E').submit('A', 'x').submit('E', 'y');
    s.ask('preAccept', 'A', 'B,E');
    expect(s.executed.get('A')).toEqual([]);
    s.ask('preAccept', 'A', 'C,D');
    expect(s.executed.get('A')).toEqual([]);
    s.deliverAll();
    expect(everywhere(s)).toHaveLength(2);
  });
});

test('S7.1: of two accepted proposals the one of the later vote is proposed, however many promises came since', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').submit('B', 'y');
  const [x, alone, afterY] = [0, [0, 0, 0], [0, 1, 0]];
  s.deliver('preAccept', 'A', 'C', 'acceptor');
  // C accepts that x waits for nothing: it has not heard of y, and nobody else hears of that.
  s.lose().see('C');
  s.deliver('prepare', 'C', 'B', 'acceptor');
  s.ask('prepare', 'C', 'A').ask('preAccept', 'C', 'A').lose();
  // A and B accept that it waits for y, which is chosen so, and nobody hears of that.
  s.see('B').ask('prepare', 'B', 'A').ask('preAccept', 'B', 'A');
  s.deliver('accept', 'B', 'A', 'acceptor');
  s.lose();
  // C and A promise twice before anything is proposed again: C starts again each time, or it would go on with what it had begun.
  s.restart('C').deliverAll().see('C').deliver('prepare', 'C', 'A', 'acceptor');
  s.lose().restart('C').deliverAll().see('C').ask('prepare', 'C', 'A');
  const picks = s.picks.filter(({ instance }) => instance === x);
  expect(picks).toMatchObject([
    { rule: 'begun', dependencies: alone },
    { rule: 'begun', dependencies: alone },
    { rule: 'accepted', dependencies: afterY },
  ]);
  s.runFor(20_000);
  expect(everywhere(s).toSorted()).toEqual(['x', 'y']);
});

test('S7.2: of two commands that begin at once, one depends on the other, and all execute them in one order', () => {
  const s = new Schedule('A,B,C,D,E').submit('A', 'x').submit('E', 'y');
  s.deliver('preAccept', 'A', 'B,C');
  s.deliver('preAccept', 'E', 'D');
  s.deliverAll();
  expect(everywhere(s).toSorted()).toEqual(['x', 'y']);
});

describe('an owner that committed on the fast path, and died before anybody heard of it', () => {
  const committed = (): Schedule => {
    const s = new Schedule('A,B,C,D,E').submit('E', 'y').submit('A', 'x');
    s.ask('preAccept', 'A', 'B,C,D');
    expect(s.executed.get('A')).toEqual(['x']);
    s.deliver('preAccept', 'A', 'E');
    return s.lose();
  };

  test('S7.3: is followed by three, of whom one had something to add', () => {
    const s = committed().see('C');
    s.ask('prepare', 'C', 'D,E');
    expect(s.picks).toMatchObject([{ instance: 0, rule: 'fast', dependencies: [0, 0, 0, 0, 0] }]);
    s.ask('accept', 'C', 'D,E');
    expect(s.executed.get('C')).toEqual(['x']);
    s.runFor(5000);
    expect(everywhere(s)).toEqual(['x', 'y']);
  });

  test('S7.4: says so when it is back, and is asked', () => {
    const s = committed().restart('A').runFor(0).lose().see('C');
    s.deliver('prepare', 'C', 'A', 'acceptor');
    s.deliver('commit', 'A', 'C');
    expect(s.executed.get('C')).toEqual(['x']);
    expect(s.picks).toEqual([]);
  });
});

describe('S7.5', () => {
  test('three commands that wait for each other are executed in the same order everywhere', () => {
    const s = new Schedule('A,B,C').submit('A', 'x').submit('B', 'y').submit('C', 'z');
    s.ask('preAccept', 'A', 'B').ask('preAccept', 'B', 'C').ask('preAccept', 'C', 'A');
    s.deliverAll();
    expect(everywhere(s).toSorted()).toEqual(['x', 'y', 'z']);
    expect(s.largestCircle).toBe(3);
  });

  test('a command that was decided as a no-op is refused when it comes late, and is executed once, in another instance', () => {
    const s = new Schedule('A,B,C').submit('A', 'x');
    const late = s.take(({ message }) => message.kind === 'preAccept');
    // Only by what the next one depends on does B know that there was one before.
    s.submit('A', 'y').deliver('preAccept', 'A', 'B', 'acceptor');
    s.lose().see('B');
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
