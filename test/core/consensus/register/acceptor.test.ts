import { describe, expect, test } from 'vitest';
import { type Ballot, compareBallots } from '../../../../packages/core/src/consensus/ballot.js';
import { baseRoundOfPhase } from '../../../../packages/core/src/consensus/membership/reconfiguration-phase-numbering.js';
import {
  acceptorCheckpoint,
  eraseRecord,
  recoverAcceptor,
  registerOf,
  registerRecord,
  storeMembers,
} from '../../../../packages/core/src/consensus/register/acceptor/acceptor-log.js';
import { Bench } from './harness.js';

const at = (round: number): Ballot => ({ round, node: 'P1' });
const NONE = at(0);
const bytes = (...some: number[]): Uint8Array => Uint8Array.from(some);

const prepare = (round: number, more: object = {}) => ({ kind: 'prepare', key: 'k', ballot: at(round), nonce: 1, age: 0, ...more });
const accept = (round: number, state: Uint8Array, more: object = {}) => ({
  ...{ kind: 'accept', key: 'k', ballot: at(round), nonce: 1, age: 0, next: NONE, state },
  ...more,
});
const erase = (key: string, round: number, age: number) => ({ kind: 'erase', key, ballot: at(round), ages: [{ node: 'P1', age }] });

/** What an acceptor answers to P1. */
const answer = (bench: Bench, message: object, node = 'a1'): readonly object[] => {
  bench.lose('*→*').tell(node, message, 'P1');
  return bench.wire.take('*→P1').map(({ message }) => message);
};

describe('an acceptor of registers', () => {
  test.each([
    ['prepare', prepare(5)],
    ['accept', accept(5, bytes(1))],
    ['survey', { kind: 'survey', nonce: 1 }],
    ['list', { kind: 'list', nonce: 1, term: 0, list: 0, from: 0 }],
    ['erase', erase('k', 5, 1)],
  ])('that is no member does not answer "%s"', (_, message) => {
    const bench = new Bench();
    bench.startAcceptor('b1');
    expect(answer(bench, message, 'b1')).toEqual([]);
  });

  test('votes for one state at a ballot, and says so again', () => {
    const bench = new Bench();
    const accepted = { kind: 'accepted', ballot: at(5) };
    expect(answer(bench, accept(5, bytes(1)))).toMatchObject([accepted]);
    expect(answer(bench, accept(5, bytes(2)))).toEqual([]);
    expect(answer(bench, accept(5, bytes(1)))).toMatchObject([accepted]);
    expect(answer(bench, prepare(6))).toMatchObject([{ accepted: at(5), state: bytes(1) }]);
  });

  test('takes nothing that its proposer sent before it was made to forget a key, however often it hears of that', () => {
    const bench = new Bench();
    for (const age of [3, 2]) answer(bench, erase('other', 9, age));
    const outdated = [{ kind: 'outdated', age: 3 }];
    expect([answer(bench, prepare(10, { age: 2 })), answer(bench, accept(10, bytes(1), { age: 2 }))]).toEqual([outdated, outdated]);
    expect(answer(bench, accept(10, bytes(1), { age: 3 }))).toMatchObject([{ kind: 'accepted' }]);
  });

  test('tells a proposer that begins the highest round that it has promised for any key', () => {
    const bench = new Bench();
    answer(bench, prepare(7, { key: 'one' }));
    answer(bench, prepare(5, { key: 'other' }));
    expect(answer(bench, { kind: 'survey', nonce: 1 })).toMatchObject([{ round: 7 }]);
  });

  test('that has erased a tombstone keeps its promise, also if it erases an older one, or begins again on a checkpoint', () => {
    const tombstones = [7, 3].flatMap((round) => {
      const tombstone = { promised: at(round), accepted: at(round), state: bytes() };
      const key = round === 7 ? 'k' : 'other';
      return [registerRecord(key, tombstone), eraseRecord(key, at(round), [])];
    });
    const erased = recoverAcceptor({ records: tombstones });
    const recovered = recoverAcceptor({ checkpoint: [...acceptorCheckpoint(erased)], records: [] });
    for (const state of [erased, recovered]) {
      const { promised } = registerOf(state, 'k');
      expect([at(7), at(8)].map((ballot) => compareBallots(ballot, promised) > 0)).toEqual([false, true]);
    }
  });
});

describe('an acceptor of registers', () => {
  test('writes nothing again when it is asked again', () => {
    const bench = new Bench();
    const written = [prepare(5), prepare(5), accept(5, bytes(1)), accept(5, bytes(1))].map((message) => {
      answer(bench, message);
      return bench.written('a1');
    });
    const [first = 0] = written;
    expect(written).toEqual([first, first, first + 1, first + 1]);
  });

  test('counts what it holds: a key that it may not erase still counts', () => {
    const bench = new Bench();
    answer(bench, accept(5, bytes(1)));
    const { retainedBytes } = bench.gauges('a1');
    expect(answer(bench, erase('k', 4, 1))).toMatchObject([{ gone: false }]);
    expect(bench.gauges('a1')).toMatchObject({ keys: 1, retainedBytes });
  });

  test('writes a checkpoint once its log has grown by as much as that takes, and one at a time', () => {
    const bench = new Bench({ checkpointBytes: 100 });
    const written = (round: number, key = 'k', size = 1000): number => {
      bench.tell('a1', accept(round, new Uint8Array(size), { key }), 'P1');
      return bench.written('a1');
    };
    expect([written(5), written(6), written(7)]).toEqual([0, 1, 2]);
    for (let times = 0; times < 2; times++) bench.deliver('a1→a1', 'checkpointed');
    expect([bench.written('a1'), written(5, 'small', 200)]).toEqual([0, 1]);
  });

  test('does not begin on what none has written', () => {
    expect(() => recoverAcceptor({ records: [bytes(99)] })).toThrow('99');
  });

  test('forgets keys of terms that count no more, but no promise of a later one', () => {
    const promised = [baseRoundOfPhase(1) + 5, 5].map((round) => ({ promised: at(round), accepted: at(5), state: bytes(1) }));
    const state = recoverAcceptor({ records: promised.map((register, i) => registerRecord(`k${i}`, register)) });
    const removed = storeMembers(state, { membership: new Bench().membership, least: 2 });
    expect(removed.map(([key]) => key)).toEqual(['k1']);
  });
});

describe('while members change, an acceptor of registers', () => {
  const list = (term: number, more: object = {}) => ({ kind: 'list', nonce: 1, term, list: 0, from: 0, ...more });
  const inTerm = (term: number) => prepare(baseRoundOfPhase(term) + 1);
  const ended = [{ kind: 'members' }, { kind: 'nack', promised: { round: baseRoundOfPhase(1) } }];

  test('that has told its keys answers at no ballot before, whatever it hears of members later', () => {
    const bench = new Bench().change('a1', 'b2', 'b3');
    expect(answer(bench, inTerm(0))).toMatchObject([{ kind: 'promise' }]);
    answer(bench, list(1));
    const { newest, ...known } = bench.membership;
    bench.hear({ newest: { ...newest, version: newest.version + 1 }, ...known });
    expect(answer(bench, inTerm(0))).toMatchObject(ended);
    expect(bench.traced.filter((event) => event === 'a1 end')).toHaveLength(1);
  });

  test('tells a proposer whose term has ended who the members are, and no other, and begins no earlier term again', () => {
    const bench = new Bench().change('a1', 'b2', 'b3').settle();
    const now = baseRoundOfPhase(2);
    answer(bench, list(1));
    expect(answer(bench, inTerm(1))).toMatchObject([{ kind: 'members' }, { kind: 'nack', promised: { round: now } }]);
    const survey = (term: number) => answer(bench, { kind: 'survey', nonce: 1, term }).map((said) => (said as { kind: string }).kind);
    expect([survey(1), survey(2)]).toEqual([['members', 'surveyed'], ['surveyed']]);
  });

  test('goes on with its list of keys, and writes nothing, when it is told again who they are', () => {
    const bench = new Bench();
    const keys = ['1', '2', '3'].map((key) => key.repeat(5000));
    for (const key of keys) answer(bench, accept(5, bytes(1), { key }));
    bench.change('a1', 'b2', 'b3');
    const [first] = answer(bench, list(1)) as [{ readonly list: number; readonly keys: readonly string[] }];
    expect(first.keys).toEqual(keys.slice(0, 2));
    const written = bench.written('a1');
    bench.hear();
    expect(answer(bench, list(1, { list: first.list, from: 2 }))).toMatchObject([{ list: first.list, from: 2, keys: keys.slice(2) }]);
    expect(bench.written('a1')).toBe(written);
  });

  test.each(['a1', 'b2'])('keeps its records of others: %s refuses other data of a2 after the next change, too', (node) => {
    const bench = new Bench().change('a1', 'a2', 'b2').settle();
    const { newest: before, settled } = bench.membership;
    const newest = { ...before, version: before.version + 1, era: before.era + 1 };
    bench.tell(node, { kind: 'members', membership: { newest, before, settled } }, node).lose('*→*');
    bench.tell(node, { kind: 'enrol', generation: 'other', epochs: { first: 1, nonces: [0] } }, 'a2');
    expect(bench.wire.take(`${node}→a2`, ['enrolled']).map(({ message }) => message)).toMatchObject([
      { kind: 'enrolled', generation: 'first' },
    ]);
  });
});

describe('a proposer that removes a deleted key', () => {
  /** All acceptors have voted for its tombstone, and all proposers are to forget the key. */
  const swept = (): Bench => {
    const bench = new Bench();
    bench.ask('P1', () => 1);
    bench.deliverAll('P1');
    bench.remove('P1');
    for (let tries = 0; tries < 5 && !bench.wire.lines('P1→*').includes('P1→P3 forget'); tries++)
      bench.deliver('P1→a1,a2,a3').deliver('*→P1').fire('P1', 'deletion');
    return bench;
  };

  test('has it erased only when all have forgotten it', () => {
    const bench = swept();
    bench.deliver('P1→P1,P2', 'forget').deliver('P1,P2→P1', 'forgotten');
    expect(bench.wire.lines('P1→a1')).toEqual([]);
    bench.deliver('P1→P3', 'forget').deliver('P3→P1', 'forgotten');
    expect(bench.wire.lines('P1→a1')).toEqual(['P1→a1 erase']);
  });

  test('is done only when all have erased it', () => {
    const bench = swept();
    bench.deliver('P1→*', 'forget').deliver('*→P1', 'forgotten').deliver('P1→*', 'erase');
    bench.deliver('a1,a2→P1', 'erased');
    expect(bench.gauges('P1').deleting).toBe(1);
    bench.deliver('a3→P1', 'erased');
    expect(bench.gauges('P1').deleting).toBe(0);
  });
});
