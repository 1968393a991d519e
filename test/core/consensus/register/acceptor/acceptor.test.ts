import { describe, expect, test } from 'vitest';
import { type Ballot, compareBallots, readBallot, writeBallot } from '../../../../../packages/core/src/consensus/ballot.js';
import { baseRoundOfPhase } from '../../../../../packages/core/src/consensus/membership/reconfiguration-phase-numbering.js';
import {
  acceptorCheckpoint,
  eraseRecord,
  recoverAcceptor,
  registerOf,
  registerRecord,
  storeMembers,
} from '../../../../../packages/core/src/consensus/register/acceptor/acceptor-log.js';
import type { Nack } from '../../../../../packages/core/src/consensus/register/messages.js';
import { ByteReader, ByteWriter } from '../../../../../packages/core/src/encoding/byte-reader-writer.js';
import { ScriptedRegisters } from '../scripted-registers.js';

const at = (round: number): Ballot => ({ round, node: 'P1' });
const NONE = at(0);
const bytes = (...some: number[]): Uint8Array => Uint8Array.from(some);

const prepare = (round: number, more: object = {}) => ({ kind: 'prepare', key: 'k', ballot: at(round), nonce: 1, age: 0, ...more });
const accept = (round: number, state: Uint8Array, more: object = {}) => ({
  ...{ kind: 'accept', key: 'k', ballot: at(round), nonce: 1, age: 0, next: NONE, state },
  ...more,
});
const erase = (key: string, round: number, age: number) => ({ kind: 'erase', key, ballot: at(round), ages: [{ node: 'P1', age }] });

/** Sends a message from P1 to an acceptor, and returns the replies. */
const answer = (script: ScriptedRegisters, message: object, node = 'a1'): readonly object[] => {
  script.lose('*→*').send(node, message, 'P1');
  return script.wire.take('*→P1').map(({ message }) => message);
};

describe('a register acceptor', () => {
  test.each([
    ['prepare', prepare(5)],
    ['accept', accept(5, bytes(1))],
    ['survey', { kind: 'survey', nonce: 1 }],
    ['list', { kind: 'list', nonce: 1, term: 0, list: 0, from: 0 }],
    ['erase', erase('k', 5, 1)],
  ])('ignores "%s" if it is not a member', (_, message) => {
    const script = new ScriptedRegisters();
    script.startAcceptor('b1');
    expect(answer(script, message, 'b1')).toEqual([]);
  });

  test('votes for only one state per ballot, and repeats that vote', () => {
    const script = new ScriptedRegisters();
    const accepted = { kind: 'accepted', ballot: at(5) };
    expect(answer(script, accept(5, bytes(1)))).toMatchObject([accepted]);
    expect(answer(script, accept(5, bytes(2)))).toEqual([]);
    expect(answer(script, accept(5, bytes(1)))).toMatchObject([accepted]);
    expect(answer(script, prepare(6))).toMatchObject([{ accepted: at(5), state: bytes(1) }]);
  });

  test('rejects messages that a proposer sent before it forgot a key, even if erase requests are reordered', () => {
    const script = new ScriptedRegisters();
    for (const age of [3, 2]) answer(script, erase('other', 9, age));
    const outdated = [{ kind: 'outdated', age: 3 }];
    expect([answer(script, prepare(10, { age: 2 })), answer(script, accept(10, bytes(1), { age: 2 }))]).toEqual([outdated, outdated]);
    expect(answer(script, accept(10, bytes(1), { age: 3 }))).toMatchObject([{ kind: 'accepted' }]);
  });

  test('rejects a ballot below an erased tombstone with a nack that its proposer can decode', () => {
    const script = new ScriptedRegisters();
    answer(script, accept(7, bytes()));
    expect(answer(script, erase('k', 7, 1))).toMatchObject([{ gone: true }]);
    const [nack] = answer(script, prepare(5, { age: 1 })) as Nack[];
    const writer = new ByteWriter(32);
    writeBallot(nack!.promised, writer);
    expect(readBallot(new ByteReader(writer.bytes)).round).toBe(8);
  });

  test('reports the highest round promised for any key to a starting proposer', () => {
    const script = new ScriptedRegisters();
    answer(script, prepare(7, { key: 'one' }));
    answer(script, prepare(5, { key: 'other' }));
    expect(answer(script, { kind: 'survey', nonce: 1 })).toMatchObject([{ round: 7 }]);
  });

  test('keeps the promise of an erased tombstone after erasing an older one, and after recovery from a checkpoint', () => {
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

describe('the storage of a register acceptor', () => {
  test('is not written for a duplicate request', () => {
    const script = new ScriptedRegisters();
    const written = [prepare(5), prepare(5), accept(5, bytes(1)), accept(5, bytes(1))].map((message) => {
      answer(script, message);
      return script.written('a1');
    });
    const [first = 0] = written;
    expect(written).toEqual([first, first, first + 1, first + 1]);
  });

  test('still counts a key that could not be erased', () => {
    const script = new ScriptedRegisters();
    answer(script, accept(5, bytes(1)));
    const { retainedBytes } = script.gauges('a1');
    expect(answer(script, erase('k', 4, 1))).toMatchObject([{ gone: false }]);
    expect(script.gauges('a1')).toMatchObject({ keys: 1, retainedBytes });
  });

  test('is checkpointed when the log has grown by the size of a checkpoint, one checkpoint at a time', () => {
    const script = new ScriptedRegisters({ checkpointBytes: 100 });
    const written = (round: number, key = 'k', size = 1000): number => {
      script.send('a1', accept(round, new Uint8Array(size), { key }), 'P1');
      return script.written('a1');
    };
    expect([written(5), written(6), written(7)]).toEqual([0, 1, 2]);
    for (let times = 0; times < 2; times++) script.deliver('a1→a1', 'checkpointed');
    expect([script.written('a1'), written(5, 'small', 200)]).toEqual([0, 1]);
  });

  test('fails recovery on an unknown record type', () => {
    expect(() => recoverAcceptor({ records: [bytes(99)] })).toThrow('99');
  });

  test('drops the keys of obsolete terms, unless they hold a promise of a later term', () => {
    const promised = [baseRoundOfPhase(1) + 5, 5].map((round) => ({ promised: at(round), accepted: at(5), state: bytes(1) }));
    const state = recoverAcceptor({ records: promised.map((register, i) => registerRecord(`k${i}`, register)) });
    const removed = storeMembers(state, { membership: new ScriptedRegisters().membership, least: 2 });
    expect(removed.map(([key]) => key)).toEqual(['k1']);
  });
});

describe('during a membership change, a register acceptor', () => {
  const list = (term: number, more: object = {}) => ({ kind: 'list', nonce: 1, term, list: 0, from: 0, ...more });
  const inTerm = (term: number) => prepare(baseRoundOfPhase(term) + 1);
  const ended = [{ kind: 'members' }, { kind: 'nack', promised: { round: baseRoundOfPhase(1) } }];

  test('rejects ballots of earlier terms once it has listed its keys, even after a membership update', () => {
    const script = new ScriptedRegisters().change('a1', 'b2', 'b3');
    expect(answer(script, inTerm(0))).toMatchObject([{ kind: 'promise' }]);
    answer(script, list(1));
    const { newest, ...known } = script.membership;
    script.announceMembers({ newest: { ...newest, version: newest.version + 1 }, ...known });
    expect(answer(script, inTerm(0))).toMatchObject(ended);
    expect(script.traced.filter((event) => event === 'a1 end')).toHaveLength(1);
  });

  test('sends the membership only to proposers of ended terms, and never returns to an earlier term', () => {
    const script = new ScriptedRegisters().change('a1', 'b2', 'b3').settle();
    const now = baseRoundOfPhase(2);
    answer(script, list(1));
    expect(answer(script, inTerm(1))).toMatchObject([{ kind: 'members' }, { kind: 'nack', promised: { round: now } }]);
    const survey = (term: number) =>
      answer(script, { kind: 'survey', nonce: 1, term }).map((message) => (message as { kind: string }).kind);
    expect([survey(1), survey(2)]).toEqual([['members', 'surveyed'], ['surveyed']]);
  });

  test('continues its key listing, and writes nothing, when it receives the same membership again', () => {
    const script = new ScriptedRegisters();
    const keys = ['1', '2', '3'].map((key) => key.repeat(5000));
    for (const key of keys) answer(script, accept(5, bytes(1), { key }));
    script.change('a1', 'b2', 'b3');
    const [first] = answer(script, list(1)) as [{ readonly list: number; readonly keys: readonly string[] }];
    expect(first.keys).toEqual(keys.slice(0, 2));
    const written = script.written('a1');
    script.announceMembers();
    expect(answer(script, list(1, { list: first.list, from: 2 }))).toMatchObject([{ list: first.list, from: 2, keys: keys.slice(2) }]);
    expect(script.written('a1')).toBe(written);
  });

  test.each(['a1', 'b2'])(
    'keeps the generations of its peers: %s still rejects a new data directory of a2 after the next change',
    (node) => {
      const script = new ScriptedRegisters().change('a1', 'a2', 'b2').settle();
      const { newest: before, settled } = script.membership;
      const newest = { ...before, version: before.version + 1, era: before.era + 1 };
      script.send(node, { kind: 'members', membership: { newest, before, settled } }, node).lose('*→*');
      script.send(node, { kind: 'enrol', generation: 'other', epochs: { first: 1, nonces: [0] } }, 'a2');
      expect(script.wire.take(`${node}→a2`, ['enrolled']).map(({ message }) => message)).toMatchObject([
        { kind: 'enrolled', generation: 'first' },
      ]);
    },
  );
});

describe('a proposer that removes a deleted key', () => {
  /** All acceptors have voted for the tombstone, and the proposers have been asked to forget the key. */
  const swept = (): ScriptedRegisters => {
    const script = new ScriptedRegisters();
    script.ask('P1', () => 1);
    script.deliverAll('P1');
    script.remove('P1');
    for (let tries = 0; tries < 5 && !script.wire.lines('P1→*').includes('P1→P3 forget'); tries++)
      script.deliver('P1→a1,a2,a3').deliver('*→P1').fire('P1', 'deletion');
    return script;
  };

  test('requests the erasure only after all proposers have forgotten the key', () => {
    const script = swept();
    script.deliver('P1→P1,P2', 'forget').deliver('P1,P2→P1', 'forgotten');
    expect(script.wire.lines('P1→a1')).toEqual([]);
    script.deliver('P1→P3', 'forget').deliver('P3→P1', 'forgotten');
    expect(script.wire.lines('P1→a1')).toEqual(['P1→a1 erase']);
  });

  test('finishes only after all acceptors have erased the key', () => {
    const script = swept();
    script.deliver('P1→*', 'forget').deliver('*→P1', 'forgotten').deliver('P1→*', 'erase');
    script.deliver('a1,a2→P1', 'erased');
    expect(script.gauges('P1').deleting).toBe(1);
    script.deliver('a3→P1', 'erased');
    expect(script.gauges('P1').deleting).toBe(0);
  });
});
