import type { Accept } from '@synod/core/synod';
import { describe, expect, test } from 'vitest';
import { utf8 } from '../../core/synod/scripted-roles.js';
import { Schedule } from './schedule.js';

const FAST = { round: 1, node: 'A', step: -1 };
const CLASSIC = { round: 1, node: 'A' };

describe('single-decree Fast Paxos, of five acceptors', () => {
  test('decides what the one proposer proposes in two message delays, by a fast quorum', () => {
    const s = new Schedule();
    expect(s.gauges('A', 'coordinator').phase).toBe('open');
    s.propose('P', 'x');
    s.deliver('proposal', 'P', 'a1,a2,a3,a5');
    s.deliver('accepted', 'a1,a2,a3', 'P');
    expect(s.told).toEqual(new Map());
    s.deliver('accepted', 'a5', 'P');
    expect(s.told.get('P')).toBe('x');
    expect(s.chosenAt.get('P')).toEqual(FAST);
    s.deliverAll();
    expect(s.gauges('A', 'coordinator').phase).toBe('decided');
  });

  test('S6.1: x is chosen by four of five; a coordinator that hears of two votes for it and one for y must pick x', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a4,a5');
    s.propose('Q', 'y').votes('Q', 'a3');
    s.told2b('A', 'a1,a2,a3').lose();
    s.fire('A', 'recover', 'coordinator');
    s.deliver('accept', 'A', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'P');
    expect(s.told.get('P')).toBe('x');
    expect(s.chosenAt.get('P')).toEqual(CLASSIC);
  });

  test('S6.1: another coordinator that hears the same in phase 1 must pick x too', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a4,a5');
    s.propose('Q', 'y').votes('Q', 'a3');
    s.lose();
    s.say('B', 'coordinator', { kind: 'request', origin: 'Q', proposes: true, value: new TextEncoder().encode('y') });
    s.deliver('prepare', 'B', 'a1,a2,a3');
    s.answersTo('B', 'coordinator');
    s.deliver('accept', 'B', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'Q');
    expect(s.told.get('Q')).toBe('x');
    expect(s.chosenAt.get('Q')).toEqual({ round: 2, node: 'B' });
  });

  test('S6.2: three for x and two for y; of a3, a4 and a5 the coordinator learns that y may be chosen, and picks it', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.propose('Q', 'y').votes('Q', 'a4,a5');
    s.told2b('A', 'a3,a4,a5').lose();
    s.fire('A', 'recover', 'coordinator');
    s.deliver('accept', 'A', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'P');
    expect(s.told.get('P')).toBe('y');
  });

  test('S6.2: of all five it learns of the collision at once, that nothing is chosen, and picks what most voted for', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.propose('Q', 'y').votes('Q', 'a4,a5');
    s.told2b('A', 'a1,a2,a3,a4');
    expect(s.gauges('A', 'coordinator').phase).toBe('open');
    s.told2b('A', 'a5');
    expect(s.gauges('A', 'coordinator').phase).toBe('proposing');
    s.deliver('accept', 'A', 'a3,a4,a5');
    s.deliver('accepted', 'a3,a4,a5', 'P');
    expect(s.told.get('P')).toBe('x');
    expect(s.chosenAt.get('P')).toEqual(CLASSIC);
  });

  test('S6.4: acceptors that hear of all votes each pick x, and x is chosen at the next fast step without a coordinator', () => {
    const s = new Schedule({ recovery: { uncoordinated: 1 } });
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.propose('Q', 'y').votes('Q', 'a4,a5');
    for (const from of ['a1', 'a2', 'a3', 'a4', 'a5']) s.deliver('accepted', from, 'a1,a2,a3,a4,a5');
    for (const node of ['a1', 'a2', 'a3', 'a4', 'a5']) expect(s.gauges(node, 'acceptor').voted).toBe('1.A-1');
    s.deliver('accepted', 'a1,a2,a3,a5', 'Q');
    expect(s.told.get('Q')).toBe('x');
    expect(s.chosenAt.get('Q')).toEqual(FAST);
    s.deliverAll();
    expect([...s.told.values()]).toEqual(['x', 'x', 'x']);
  });

  test('acceptors that hear of different votes pick differently, and after the last attempt the coordinator decides', () => {
    const s = new Schedule({ recovery: { uncoordinated: 1 } });
    s.propose('P', 'x').votes('P', 'a2,a3,a4');
    s.propose('Q', 'y').votes('Q', 'a1,a5');
    // To a1 and a2, the votes of a1 and a5 for y and of a2 and a3 for x: as many of each. To the rest, all.
    for (const from of ['a1', 'a2', 'a3', 'a5']) s.deliver('accepted', from, 'a1,a2,a3,a4,a5', 'acceptor');
    for (const node of ['a1', 'a2']) s.fire(node, 'gather', 'acceptor');
    s.deliver('accepted', 'a4', 'a3,a5', 'acceptor');
    const second = new Map<string, unknown>();
    for (const { from, message } of s.wire) if (message.kind === 'accepted' && from.role === 'acceptor') second.set(from.node, message);
    const vote = (value: string) => expect.objectContaining({ ballot: FAST, value: new TextEncoder().encode(value) });
    expect(Object.fromEntries(second)).toMatchObject({ a1: vote('y'), a2: vote('y'), a3: vote('x'), a5: vote('x') });
    s.runFor(10_000);
    const decided = s.told.get('P');
    expect(['x', 'y']).toContain(decided);
    expect(s.told.get('Q')).toBe(decided);
  });
});

describe('an acceptor', () => {
  test('votes once at a step, across a crash, and tells who proposes later for what', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1').lose();
    s.restart('a1').deliverAll();
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a1');
    s.propose('Q', 'y').deliver('proposal', 'Q', 'a1');
    expect(s.gauges('a1', 'acceptor')).toMatchObject({ promised: '1.A', voted: '1.A-1' });
    const [told] = s.take(({ from, to }) => from.node === 'a1' && to.node === 'Q');
    expect(told?.message).toMatchObject({ kind: 'accepted', ballot: FAST, value: new TextEncoder().encode('x') });
  });

  test('does not vote after a restart until it is told again that the step is open; then, for what was proposed meanwhile', () => {
    const s = new Schedule();
    s.restart('a1').deliverAll();
    s.propose('P', 'x').deliver('proposal', 'P', 'a1');
    expect(s.gauges('a1', 'acceptor')).toMatchObject({ promised: '1.A', voted: '⊥' });
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a1');
    expect(s.gauges('a1', 'acceptor').voted).toBe('1.A-1');
  });

  test('that promised a higher ballot refuses to open a lower one, and votes for nothing there', () => {
    const s = new Schedule();
    s.say('B', 'coordinator', { kind: 'request', origin: 'Q', proposes: false, value: new Uint8Array(0) });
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
        s.say('B', 'coordinator', { kind: 'request', origin: 'Q', proposes: false, value: new Uint8Array(0) }).deliver(
          'prepare',
          'B',
          'a5',
        );
        s.take(({ message }) => message.kind === 'prepare' || message.kind === 'promise');
      },
    ],
    ['that has lost its data', (s) => s.restart('a5', 'lost').take(({ from, to }) => from.node === 'a5' || to.node === 'a5')],
  ])('%s settles no collision by itself', (_, before) => {
    const s = new Schedule({ recovery: { uncoordinated: 1 } });
    before(s);
    s.propose('P', 'x').votes('P', 'a1,a2');
    s.propose('Q', 'y').votes('Q', 'a3,a4');
    s.deliver('accepted', 'a1,a2,a3,a4', 'a5');
    s.fire('a5', 'gather', 'acceptor');
    expect(s.gauges('a5', 'acceptor').voted).toBe('⊥');
  });
});

/** Somebody asks a coordinator for a decision, and has a value to propose. */
const asks = (origin: string, value: string) => ({ kind: 'request', origin, proposes: true, value: utf8.encode(value) });

test('after a collision at the last fast step, acceptors leave the next one to their coordinator', () => {
  const s = new Schedule();
  s.propose('P', 'x').votes('P', 'a1,a2').propose('Q', 'y').votes('Q', 'a3,a4');
  for (const { from, message } of s.take(({ to }) => to.node === 'A')) s.says(from.node, 'a5', 'acceptor', message);
  expect(() => s.fire('a5', 'gather', 'acceptor')).toThrow('a5 has no timer gather');
});

describe('a coordinator', () => {
  test('that proposes one of two values after a collision does not turn to the other when a late vote and a request come for it', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2').propose('Q', 'y').deliver('proposal', 'Q', 'a3,a4');
    s.told2b('A', 'a1,a2,a3,a4').deliver('proposal', 'Q', 'a5');
    s.told2b('A', 'a5').say('A', 'coordinator', asks('Q', 'y'));
    const proposed = s.take(({ message }) => message.kind === 'accept').map(({ message }) => utf8.decode((message as Accept).value));
    expect(proposed).toEqual(['x', 'x', 'x', 'x', 'x']);
  });

  test('that was preempted waits its turn, whatever votes and requests come, and a second refusal does not stop its next ballot', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2').propose('Q', 'y').votes('Q', 'a3,a4');
    s.told2b('A', 'a1').say('B', 'coordinator', asks('Q', 'y')).deliver('prepare', 'B', 'a5');
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a5');
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a5');
    const [first, second] = s.take(({ message }) => message.kind === 'nack');
    s.hand(first!).take(({ from }) => from.node === 'A');
    s.say('A', 'coordinator', asks('P', 'x')).fire('A', 'recover', 'coordinator').told2b('A', 'a2,a3,a4');
    expect([s.gauges('A', 'coordinator').phase, s.take(({ from }) => from.node === 'A')]).toEqual(['preempted', []]);
    s.fire('A', 'backOff', 'coordinator').hand(second!);
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'preparing', ballot: '3.A' });
  });

  test('proposes what was voted for at the highest ballot, though the acceptors that tell of a lower one are more, and come later', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a2,a3').told2b('A', 'a2').propose('Q', 'y').lose();
    s.say('B', 'coordinator', asks('Q', 'y')).deliver('prepare', 'B', 'a1,a4,a5');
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
    expect(s.told.get('P')).toBe('y');
  });

  test('waits no longer when more acceptors refuse the same ballot', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1').told2b('A', 'a1').lose();
    s.say('B', 'coordinator', asks('P', 'x')).deliver('prepare', 'B', 'a1,a2,a3,a4,a5');
    s.fire('A', 'retry', 'coordinator').deliver('any', 'A', 'a1,a2,a3,a4,a5');
    s.take(({ from }) => from.node === 'B');
    const refused = s.take(({ message }) => message.kind === 'nack');
    for (const nack of refused) s.hand(nack);
    s.lose().runFor(100);
    expect([refused.length, s.gauges('A', 'coordinator').ballot]).toEqual([5, '3.A']);
  });

  test('counts no promise that answers another phase 1 of its ballot, as one of an old machine under its name', () => {
    const s = new Schedule();
    s.propose('Q', 'y').lose().say('B', 'coordinator', asks('Q', 'y')).deliver('prepare', 'B', 'a1,a2,a3');
    const promises = s.take(({ message }) => message.kind === 'promise');
    for (const { from, message } of promises) s.says(from.node, 'B', 'coordinator', { ...message, nonce: 0 });
    expect(s.gauges('B', 'coordinator').phase).toBe('preparing');
    for (const promise of promises) s.hand(promise);
    expect(s.gauges('B', 'coordinator').phase).toBe('proposing');
  });

  test('that has lost its data takes no ballot, whoever asks', () => {
    const s = new Schedule();
    s.restart('A', 'lost').deliverAll().say('A', 'coordinator', asks('P', 'x'));
    expect([s.gauges('A', 'coordinator').phase, s.onWire()]).toEqual(['idle', []]);
  });

  test('that is asked when it has just started takes one ballot, though more acceptors say then what they have promised', () => {
    const s = new Schedule();
    s.propose('P', 'x').lose().restart('A').say('A', 'coordinator', asks('P', 'x')).deliverAll();
    expect([s.gauges('A', 'coordinator').ballot, s.told.get('P')]).toEqual(['2.A', 'x']);
  });

  test('whose fast step is not answered by a fast quorum has what was voted for chosen by a classic one', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.told2b('A', 'a1,a2,a3').lose();
    s.fire('A', 'recover', 'coordinator');
    s.deliver('accept', 'A', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'P');
    expect([s.told.get('P'), s.chosenAt.get('P')]).toEqual(['x', CLASSIC]);
  });

  test('does not take for a promise that an acceptor voted for nothing: of two votes it begins another ballot', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2');
    s.told2b('A', 'a1,a2').lose();
    s.fire('A', 'recover', 'coordinator');
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'preparing', ballot: '2.A' });
    s.deliver('prepare', 'A', 'a1,a3,a4');
    s.answersTo('A', 'coordinator');
    s.deliver('accept', 'A', 'a1,a3,a4');
    s.deliver('accepted', 'a1,a3,a4', 'P');
    expect(s.told.get('P')).toBe('x');
  });

  test('that is asked to propose, and finds nothing, proposes by itself', () => {
    const s = new Schedule();
    s.restart('A').deliverAll();
    s.propose('P', 'x').lose();
    s.fire('P', 'look');
    s.runFor(5000);
    expect(s.told.get('P')).toBe('x');
  });

  test('that restarts opens another ballot where nobody voted, and lets be what somebody voted for until somebody asks', () => {
    const s = new Schedule();
    s.restart('A').runFor(1000);
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'open', ballot: '2.A' });
    s.propose('P', 'x').votes('P', 'a1').lose();
    s.restart('A').runFor(100);
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'idle' });
    s.runFor(5000);
    expect(s.told.get('P')).toBe('x');
  });

  test('two of them that preempt each other decide nothing, and with back-off one decides', () => {
    const s = new Schedule();
    const asks = (node: string, origin: string, value: string) =>
      s.say(node, 'coordinator', { kind: 'request', origin, proposes: true, value: new TextEncoder().encode(value) });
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
    expect(['x', 'y']).toContain(s.told.get('P'));
    expect(s.told.get('Q')).toBe(s.told.get('P'));
  });
});

describe('a learner', () => {
  test('has a coordinator finish what votes alone do not tell, for whoever watches, and for nobody else', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1').lose();
    s.restart('P').restart('A').runFor(60_000);
    expect(s.told).toEqual(new Map());
    s.say('Q', 'proposer', { kind: 'watch' } as never).runFor(60_000);
    expect(s.told.get('Q')).toBe('x');
  });

  test('has no coordinator close its fast step while nobody has voted, however long somebody watches', () => {
    const s = new Schedule();
    s.say('Q', 'proposer', { kind: 'watch' }).runFor(60_000);
    expect(s.gauges('A', 'coordinator')).toMatchObject({ phase: 'open', ballot: '1.A' });
  });

  test('does not take three votes at a fast step for a decision, nor four at two steps', () => {
    const s = new Schedule();
    s.propose('P', 'x').votes('P', 'a1,a2,a3');
    s.deliver('accepted', 'a1,a2,a3', 'Q');
    s.told2b('A', 'a1,a2,a3').lose();
    s.fire('A', 'recover', 'coordinator');
    s.deliver('accept', 'A', 'a4');
    s.deliver('accepted', 'a4', 'Q');
    expect(s.told).toEqual(new Map());
  });
});

test('a coordinator counts promises and votes at its present ballot alone', () => {
  const s = new Schedule();
  const late = (kind: string) => s.take(({ from, message }) => from.node === 'a5' && message.kind === kind)[0]!;
  const request = { kind: 'request', origin: 'Q', proposes: true, value: new TextEncoder().encode('y') };
  const hears = (node: string, kind: string, acceptors: string): void => {
    s.deliver(kind, node, acceptors);
    s.answersTo(node, 'coordinator');
  };
  s.propose('Q', 'y').lose().say('B', 'coordinator', request).deliver('prepare', 'B', 'a1,a2,a5');
  const promise = late('promise');
  s.answersTo('B', 'coordinator');
  s.fire('B', 'retry', 'coordinator').deliver('prepare', 'B', 'a3');
  s.answersTo('B', 'coordinator');
  s.deliver('accept', 'B', 'a5');
  const vote = late('accepted');
  // A comes between its two ballots.
  s.lose().say('A', 'coordinator', request);
  hears('A', 'prepare', 'a1');
  s.lose().fire('A', 'backOff', 'coordinator').deliver('prepare', 'A', 'a1,a2,a3');
  s.lose().fire('B', 'retry', 'coordinator');
  hears('B', 'accept', 'a1');
  s.lose().fire('B', 'backOff', 'coordinator');

  const proposes = (): boolean => s.wire.some(({ message }) => message.kind === 'accept');
  hears('B', 'prepare', 'a1,a2');
  s.hand(promise);
  expect(proposes()).toBe(false);
  hears('B', 'prepare', 'a3');
  expect(proposes()).toBe(true);
  hears('B', 'accept', 'a1,a2');
  s.hand(vote);
  expect(s.gauges('B', 'coordinator').phase).toBe('proposing');
  hears('B', 'accept', 'a3');
  expect(s.gauges('B', 'coordinator').phase).toBe('decided');
});
