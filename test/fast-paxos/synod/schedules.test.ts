import type { Accept } from '@synod/core/synod';
import { describe, expect, test } from 'vitest';
import { utf8 } from '../../core/consensus/synod/scripted-roles.js';
import { Schedule } from './schedule.js';

const FAST = { round: 1, node: 'A', step: -1 };
const CLASSIC = { round: 1, node: 'A' };

describe('single-decree Fast Paxos with five acceptors', () => {
  test('decides the value of a single proposer in two message delays, with a fast quorum', () => {
    const s = new Schedule();
    expect(s.gauges('A', 'coordinator').phase).toBe('open');
    s.propose('P', 'x');
    s.deliver('proposal', 'P', 'a1,a2,a3,a5');
    s.deliver('accepted', 'a1,a2,a3', 'P');
    expect(s.decided).toEqual(new Map());
    s.deliver('accepted', 'a5', 'P');
    expect(s.decided.get('P')).toBe('x');
    expect(s.chosenAt.get('P')).toEqual(FAST);
    s.deliverAll();
    expect(s.gauges('A', 'coordinator').phase).toBe('decided');
  });

  test('S6.1: four have chosen x, so a coordinator that sees two votes for x and one for y must pick x', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a4,a5');
    s.propose('Q', 'y').votes('Q', 'a3');
    s.deliverVotes('A', 'a1,a2,a3').lose();
    s.fire('A', 'recover', 'coordinator');
    s.deliver('accept', 'A', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'P');
    expect(s.decided.get('P')).toBe('x');
    expect(s.chosenAt.get('P')).toEqual(CLASSIC);
  });

  test('S6.1: another coordinator that sees the same votes in phase 1 must pick x too', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a4,a5');
    s.propose('Q', 'y').votes('Q', 'a3');
    s.lose();
    s.sendFromClient('B', 'coordinator', { kind: 'request', origin: 'Q', proposes: true, value: new TextEncoder().encode('y') });
    s.deliver('prepare', 'B', 'a1,a2,a3');
    s.answersTo('B', 'coordinator');
    s.deliver('accept', 'B', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'Q');
    expect(s.decided.get('Q')).toBe('x');
    expect(s.chosenAt.get('Q')).toEqual({ round: 2, node: 'B' });
  });

  test('S6.2: with three votes for x and two for y, a coordinator that sees only a3, a4 and a5 must pick y', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.propose('Q', 'y').votes('Q', 'a4,a5');
    s.deliverVotes('A', 'a3,a4,a5').lose();
    s.fire('A', 'recover', 'coordinator');
    s.deliver('accept', 'A', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'P');
    expect(s.decided.get('P')).toBe('y');
  });

  test('S6.2: a coordinator that sees all five votes detects the collision immediately, and picks the most frequent value', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.propose('Q', 'y').votes('Q', 'a4,a5');
    s.deliverVotes('A', 'a1,a2,a3,a4');
    expect(s.gauges('A', 'coordinator').phase).toBe('open');
    s.deliverVotes('A', 'a5');
    expect(s.gauges('A', 'coordinator').phase).toBe('proposing');
    s.deliver('accept', 'A', 'a3,a4,a5');
    s.deliver('accepted', 'a3,a4,a5', 'P');
    expect(s.decided.get('P')).toBe('x');
    expect(s.chosenAt.get('P')).toEqual(CLASSIC);
  });

  test('S6.4: acceptors that see all votes each pick x, which is chosen at the next fast step without a coordinator', () => {
    const s = new Schedule({ recovery: { uncoordinated: 1 } });
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.propose('Q', 'y').votes('Q', 'a4,a5');
    for (const from of ['a1', 'a2', 'a3', 'a4', 'a5']) s.deliver('accepted', from, 'a1,a2,a3,a4,a5');
    for (const node of ['a1', 'a2', 'a3', 'a4', 'a5']) expect(s.gauges(node, 'acceptor').voted).toBe('1.A-1');
    s.deliver('accepted', 'a1,a2,a3,a5', 'Q');
    expect(s.decided.get('Q')).toBe('x');
    expect(s.chosenAt.get('Q')).toEqual(FAST);
    s.deliverAll();
    expect([...s.decided.values()]).toEqual(['x', 'x', 'x']);
  });

  test('acceptors that see different votes pick different values, and the coordinator decides after the last attempt', () => {
    const s = new Schedule({ recovery: { uncoordinated: 1 } });
    s.propose('P', 'x').votes('P', 'a2,a3,a4');
    s.propose('Q', 'y').votes('Q', 'a1,a5');
    // a1 and a2 see a tie: y from a1 and a5, and x from a2 and a3. The other acceptors see all votes.
    for (const from of ['a1', 'a2', 'a3', 'a5']) s.deliver('accepted', from, 'a1,a2,a3,a4,a5', 'acceptor');
    for (const node of ['a1', 'a2']) s.fire(node, 'gather', 'acceptor');
    s.deliver('accepted', 'a4', 'a3,a5', 'acceptor');
    const second = new Map<string, unknown>();
    for (const { from, message } of s.wire) if (message.kind === 'accepted' && from.role === 'acceptor') second.set(from.node, message);
    const vote = (value: string) => expect.objectContaining({ ballot: FAST, value: new TextEncoder().encode(value) });
    expect(Object.fromEntries(second)).toMatchObject({ a1: vote('y'), a2: vote('y'), a3: vote('x'), a5: vote('x') });
    s.runFor(10_000);
    const decided = s.decided.get('P');
    expect(['x', 'y']).toContain(decided);
    expect(s.decided.get('Q')).toBe(decided);
  });
});

describe('an acceptor', () => {
  test('votes once per step across a restart, and reports its vote to a later proposer', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1').lose();
    s.restart('a1').deliverAll();
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a1');
    s.propose('Q', 'y').deliver('proposal', 'Q', 'a1');
    expect(s.gauges('a1', 'acceptor')).toMatchObject({ promised: '1.A', voted: '1.A-1' });
    const [reply] = s.take(({ from, to }) => from.node === 'a1' && to.node === 'Q');
    expect(reply?.message).toMatchObject({ kind: 'accepted', ballot: FAST, value: new TextEncoder().encode('x') });
  });

  test('defers its vote after a restart until the step is announced as open again', () => {
    const s = new Schedule();
    s.restart('a1').deliverAll();
    s.propose('P', 'x').deliver('proposal', 'P', 'a1');
    expect(s.gauges('a1', 'acceptor')).toMatchObject({ promised: '1.A', voted: '⊥' });
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a1');
    expect(s.gauges('a1', 'acceptor').voted).toBe('1.A-1');
  });

  test('that promised a higher ballot refuses to open a lower one, and does not vote in it', () => {
    const s = new Schedule();
    s.sendFromClient('B', 'coordinator', { kind: 'request', origin: 'Q', proposes: false, value: new Uint8Array(0) });
    s.deliver('prepare', 'B', 'a1');
    s.propose('P', 'x').deliver('proposal', 'P', 'a1');
    expect(s.gauges('a1', 'acceptor')).toMatchObject({ promised: '2.B', voted: '⊥' });
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a1');
    expect(s.answersTo('A', 'coordinator')).toEqual(['nack']);
    expect(s.gauges('A', 'coordinator').phase).toBe('idle');
  });

  test.each<[which: string, before: (s: Schedule) => void]>([
    [
      'that promised a higher ballot',
      (s) => {
        s.sendFromClient('B', 'coordinator', { kind: 'request', origin: 'Q', proposes: false, value: new Uint8Array(0) }).deliver(
          'prepare',
          'B',
          'a5',
        );
        s.take(({ message }) => message.kind === 'prepare' || message.kind === 'promise');
      },
    ],
    ['that has lost its data', (s) => s.restart('a5', 'lost').take(({ from, to }) => from.node === 'a5' || to.node === 'a5')],
  ])('%s does no uncoordinated recovery', (_, before) => {
    const s = new Schedule({ recovery: { uncoordinated: 1 } });
    before(s);
    s.propose('P', 'x').votes('P', 'a1,a2');
    s.propose('Q', 'y').votes('Q', 'a3,a4');
    s.deliver('accepted', 'a1,a2,a3,a4', 'a5');
    s.fire('a5', 'gather', 'acceptor');
    expect(s.gauges('a5', 'acceptor').voted).toBe('⊥');
  });
});

/** Creates a request for a decision, with a value to propose. */
const asks = (origin: string, value: string) => ({ kind: 'request', origin, proposes: true, value: utf8.encode(value) });

test('after a collision at the last fast step, acceptors leave the recovery to the coordinator', () => {
  const s = new Schedule();
  s.propose('P', 'x').votes('P', 'a1,a2').propose('Q', 'y').votes('Q', 'a3,a4');
  for (const { from, message } of s.take(({ to }) => to.node === 'A')) s.sendBetween(from.node, 'a5', 'acceptor', message);
  expect(() => s.fire('a5', 'gather', 'acceptor')).toThrow('a5 has no timer gather');
});

describe('a coordinator', () => {
  test('keeps the value that it picked after a collision, despite a late vote and a request for the other', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2').propose('Q', 'y').deliver('proposal', 'Q', 'a3,a4');
    s.deliverVotes('A', 'a1,a2,a3,a4').deliver('proposal', 'Q', 'a5');
    s.deliverVotes('A', 'a5').sendFromClient('A', 'coordinator', asks('Q', 'y'));
    const proposed = s.take(({ message }) => message.kind === 'accept').map(({ message }) => utf8.decode((message as Accept).value));
    expect(proposed).toEqual(['x', 'x', 'x', 'x', 'x']);
  });

  test('that was preempted waits for its backoff despite votes and requests, and ignores a second nack for the old ballot', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2').propose('Q', 'y').votes('Q', 'a3,a4');
    s.deliverVotes('A', 'a1').sendFromClient('B', 'coordinator', asks('Q', 'y')).deliver('prepare', 'B', 'a5');
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a5');
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a5');
    const [first, second] = s.take(({ message }) => message.kind === 'nack');
    s.deliverEnvelope(first!).take(({ from }) => from.node === 'A');
    s.sendFromClient('A', 'coordinator', asks('P', 'x')).fire('A', 'recover', 'coordinator').deliverVotes('A', 'a2,a3,a4');
    expect([s.gauges('A', 'coordinator').phase, s.take(({ from }) => from.node === 'A')]).toEqual(['preempted', []]);
    s.fire('A', 'backOff', 'coordinator').deliverEnvelope(second!);
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'preparing', ballot: '3.A' });
  });

  test('proposes the value of the highest ballot, although more acceptors report a lower one later', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a2,a3').deliverVotes('A', 'a2').propose('Q', 'y').lose();
    s.sendFromClient('B', 'coordinator', asks('Q', 'y')).deliver('prepare', 'B', 'a1,a4,a5');
    s.answersTo('B', 'coordinator');
    s.deliver('accept', 'B', 'a1,a4,a5');
    s.lose().fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a1');
    s.answersTo('A', 'coordinator');
    s.fire('A', 'backOff', 'coordinator');
    for (const acceptor of ['a1', 'a2', 'a3']) {
      s.deliver('prepare', 'A', acceptor);
      s.answersTo('A', 'coordinator');
    }
    s.deliver('accept', 'A', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'P');
    expect(s.decided.get('P')).toBe('y');
  });

  test('does not extend its backoff when more acceptors reject the same ballot', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1').deliverVotes('A', 'a1').lose();
    s.sendFromClient('B', 'coordinator', asks('P', 'x')).deliver('prepare', 'B', 'a1,a2,a3,a4,a5');
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a1,a2,a3,a4,a5');
    s.take(({ from }) => from.node === 'B');
    const refused = s.take(({ message }) => message.kind === 'nack');
    for (const nack of refused) s.deliverEnvelope(nack);
    s.lose().runFor(100);
    expect([refused.length, s.gauges('A', 'coordinator').ballot]).toEqual([5, '3.A']);
  });

  test.each([{ nonce: 0 }, { ballot: { round: 1, node: 'A' } }])('ignores a promise from another phase 1: %j', (other) => {
    const s = new Schedule();
    s.propose('Q', 'y').lose().sendFromClient('B', 'coordinator', asks('Q', 'y')).deliver('prepare', 'B', 'a1,a2,a3');
    const promises = s.take(({ message }) => message.kind === 'promise');
    for (const { from, message } of promises) s.sendBetween(from.node, 'B', 'coordinator', { ...message, ...other });
    expect(s.gauges('B', 'coordinator').phase).toBe('preparing');
    for (const promise of promises) s.deliverEnvelope(promise);
    expect(s.gauges('B', 'coordinator').phase).toBe('proposing');
  });

  test('that has lost its data starts no ballot', () => {
    const s = new Schedule();
    s.restart('A', 'lost').deliverAll().sendFromClient('A', 'coordinator', asks('P', 'x'));
    expect([s.gauges('A', 'coordinator').phase, s.onWire()]).toEqual(['idle', []]);
  });

  test('that receives a request during startup starts only one ballot, although more survey replies arrive', () => {
    const s = new Schedule();
    s.propose('P', 'x').lose().restart('A').sendFromClient('A', 'coordinator', asks('P', 'x')).deliverAll();
    expect([s.gauges('A', 'coordinator').ballot, s.decided.get('P')]).toEqual(['2.A', 'x']);
  });

  test('without a fast quorum of votes gets the voted value chosen by a classic quorum', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.deliverVotes('A', 'a1,a2,a3').lose();
    s.fire('A', 'recover', 'coordinator');
    s.deliver('accept', 'A', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'P');
    expect([s.decided.get('P'), s.chosenAt.get('P')]).toEqual(['x', CLASSIC]);
  });

  test('with only two votes starts a new ballot, because a missing vote is not a promise', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2');
    s.deliverVotes('A', 'a1,a2').lose();
    s.fire('A', 'recover', 'coordinator');
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'preparing', ballot: '2.A' });
    s.deliver('prepare', 'A', 'a1,a3,a4');
    s.answersTo('A', 'coordinator');
    s.deliver('accept', 'A', 'a1,a3,a4');
    s.deliver('accepted', 'a1,a3,a4', 'P');
    expect(s.decided.get('P')).toBe('x');
  });

  test('proposes the requested value if phase 1 finds no vote', () => {
    const s = new Schedule();
    s.restart('A').deliverAll();
    s.propose('P', 'x').lose();
    s.fire('P', 'look');
    s.runFor(5000);
    expect(s.decided.get('P')).toBe('x');
  });

  test('that restarts opens a new ballot if there is no vote, and otherwise waits for a request', () => {
    const s = new Schedule();
    s.restart('A').runFor(1000);
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'open', ballot: '2.A' });
    s.propose('P', 'x').votes('P', 'a1').lose();
    s.restart('A').runFor(100);
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'idle' });
    s.runFor(5000);
    expect(s.decided.get('P')).toBe('x');
  });

  test('that duels with another decides nothing, until backoff lets one of them win', () => {
    const s = new Schedule();
    const asks = (node: string, origin: string, value: string) =>
      s.sendFromClient(node, 'coordinator', { kind: 'request', origin, proposes: true, value: new TextEncoder().encode(value) });
    s.propose('P', 'x').propose('Q', 'y').lose();
    let [one, other] = ['A', 'B'];
    asks(one, 'P', 'x').deliver('prepare', one, 'a1,a2,a3');
    s.answersTo(one, 'coordinator');
    asks(other, 'Q', 'y');
    for (let duel = 0; duel < 6; duel++) {
      s.deliver('prepare', other, 'a1,a2,a3');
      s.answersTo(other, 'coordinator');
      s.deliver('accept', one, 'a1,a2,a3');
      expect(s.answersTo(one, 'coordinator')).toEqual(['nack', 'nack', 'nack']);
      s.fire(one, 'backOff', 'coordinator');
      [one, other] = [other, one];
    }
    expect(s.chosenAt.size).toBe(0);
    s.runFor(20_000);
    expect(['x', 'y']).toContain(s.decided.get('P'));
    expect(s.decided.get('Q')).toBe(s.decided.get('P'));
  });
});

describe('a learner', () => {
  test('asks a coordinator to finish an undecided vote only if a client is watching', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1').lose();
    s.restart('P').restart('A').runFor(60_000);
    expect(s.decided).toEqual(new Map());
    s.sendFromClient('Q', 'proposer', { kind: 'watch' } as never).runFor(60_000);
    expect(s.decided.get('Q')).toBe('x');
  });

  test('does not make the coordinator close an open step without votes, however long a client watches', () => {
    const s = new Schedule();
    s.sendFromClient('Q', 'proposer', { kind: 'watch' }).runFor(60_000);
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'open', ballot: '1.A' });
  });

  test('does not treat three fast votes, or four votes at two steps, as a decision', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'Q');
    s.deliverVotes('A', 'a1,a2,a3').lose();
    s.fire('A', 'recover', 'coordinator');
    s.deliver('accept', 'A', 'a4');
    s.deliver('accepted', 'a4', 'Q');
    expect(s.decided).toEqual(new Map());
  });
});

test('a coordinator counts only the promises and votes of its current ballot', () => {
  const s = new Schedule();
  const late = (kind: string) => s.take(({ from, message }) => from.node === 'a5' && message.kind === kind)[0]!;
  const request = { kind: 'request', origin: 'Q', proposes: true, value: new TextEncoder().encode('y') };
  const exchange = (node: string, kind: string, acceptors: string): void => {
    s.deliver(kind, node, acceptors);
    s.answersTo(node, 'coordinator');
  };
  s.propose('Q', 'y').lose().sendFromClient('B', 'coordinator', request).deliver('prepare', 'B', 'a1,a2,a5');
  const promise = late('promise');
  s.answersTo('B', 'coordinator');
  s.fire('B', 'retry', 'coordinator').deliver('prepare', 'B', 'a3');
  s.answersTo('B', 'coordinator');
  s.deliver('accept', 'B', 'a5');
  const vote = late('accepted');
  // A preempts the first ballot of B.
  s.lose().sendFromClient('A', 'coordinator', request);
  exchange('A', 'prepare', 'a1');
  s.lose().fire('A', 'backOff', 'coordinator').deliver('prepare', 'A', 'a1,a2,a3');
  s.lose().fire('B', 'retry', 'coordinator');
  exchange('B', 'accept', 'a1');
  s.lose().fire('B', 'backOff', 'coordinator');

  const proposes = (): boolean => s.wire.some(({ message }) => message.kind === 'accept');
  exchange('B', 'prepare', 'a1,a2');
  s.deliverEnvelope(promise);
  expect(proposes()).toBe(false);
  exchange('B', 'prepare', 'a3');
  expect(proposes()).toBe(true);
  exchange('B', 'accept', 'a1,a2');
  s.deliverEnvelope(vote);
  expect(s.gauges('B', 'coordinator').phase).toBe('proposing');
  exchange('B', 'accept', 'a3');
  expect(s.gauges('B', 'coordinator').phase).toBe('decided');
});
