import { describe, expect, test } from 'vitest';
import { acceptorCheckpoint, recoverAcceptor } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { DeferredCheckpoint } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/deferred-checkpoint.js';
import { LearnerFeed } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/learner-feed.js';
import { VoteRecorder } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/vote-recorder.js';
import { readAcceptorLog } from '../../../../../packages/core/src/consensus/multi-paxos/offline/acceptor-log-dump.js';
import { type Entry, EntryType, emptyEntry, sizeOfEntry } from '../../../../../packages/core/src/replication/log/entry.js';
import { skippedCommandsEntry } from '../../../../../packages/core/src/replication/log/skipped-commands.js';
import { addressOf, ballotOf } from '../../fixtures.js';
import { RoleBench } from '../../role-bench.js';

const batch = (seq: number): Entry => ({
  ...emptyEntry(EntryType.Noop, 70),
  type: EntryType.Batch,
  session: 3,
  seq,
  payload: new Uint8Array(500).fill(seq),
});
const [W, X, Y, Z, LOSER] = [batch(1), batch(2), batch(3), batch(4), batch(9)];

/** Returns an acceptor's state in which W, X, Y and Z are chosen. Its vote in slot 1 has lost, and it has none in slot 3. */
const recorded = () => {
  const [bench, state] = [new RoleBench('acceptor'), recoverAcceptor({ records: [] })];
  const recorder = new VoteRecorder(bench.context, bench.effects, state, () => {});
  const vote = (ballot: string, first: number, ...entries: Entry[]): void => {
    state.promised = ballotOf(ballot);
    bench.effects.persist(recorder.addVotes({ ...state.promised, step: -1 }, first, entries, 0));
  };
  vote('2.L', 0, W, LOSER, Y);
  for (const [slot, entry] of [W, X, Y, Z].entries()) recorder.learn(slot, entry);
  return { bench, records: bench.records, state, log: state.log, recorder, vote };
};

const learnedIn = (records: readonly Uint8Array[], checkpoint: Iterable<Uint8Array> = []) =>
  Object.fromEntries(recoverAcceptor({ checkpoint: [...checkpoint], records }).log.learned.entries);

describe('learned entries', () => {
  test('are replayed as decided, and only those that differ from the vote are stored again', () => {
    const { records, state, log, recorder } = recorded();
    log.learnCommit(state.promised, 4);
    recorder.persistIdleCommit(true);
    expect(Buffer.concat(records.slice(1)).length).toBeLessThan(3 * W.payload.length);
    for (const data of [{ records }, { checkpoint: [...acceptorCheckpoint(state)], records: [] }])
      expect(recoverAcceptor(data).log.decidedFrom(0).entries).toEqual([W, X, Y, Z]);
  });

  test('are not reported in phase 1, and move neither the commit index nor the end of the votes', () => {
    const { records, log, recorder } = recorded();
    recorder.persistLearned();
    for (const each of [log, recoverAcceptor({ records }).log]) {
      expect(each.chunksFrom(0).flat()).toMatchObject([{ entry: W }, { entry: LOSER }, { entry: Y }]);
      expect([each.commit, each.end]).toEqual([0, 3]);
    }
  });

  test('keep their value if a later vote in the slot differs, before or after they are written', () => {
    const { records, state, recorder, vote } = recorded();
    vote('3.L', 0, LOSER);
    vote('3.L', 4, W);
    recorder.learn(4, W);
    vote('4.L', 4, LOSER);
    recorder.persistLearned();
    for (const learned of [learnedIn(records), learnedIn([], acceptorCheckpoint(state))]) expect(learned).toEqual({ ...[W, X, Y, Z, W] });
  });

  test('are replayed as chosen, although the votes with which they are written are for other entries', () => {
    const { records, vote, bench } = recorded();
    bench.now += 1000;
    vote('3.L', 0, LOSER, X, LOSER, Z);
    expect(learnedIn(records)).toEqual({ ...[W, X, Y, Z] });
  });

  test('imply no promise of the ballot that reported the commit index', () => {
    const { records, log, recorder } = recorded();
    log.learnCommit(ballotOf('7.M'), 4);
    recorder.persistLearned();
    expect(recoverAcceptor({ records }).promised).toEqual(ballotOf('2.L'));
  });

  test('count towards the size of the log unless a vote holds them, until they are truncated', () => {
    const { state, log, vote } = recorded();
    expect(log.bytes).toBe(5 * sizeOfEntry(W));
    vote('3.L', 1, X);
    expect(log.bytes).toBe(4 * sizeOfEntry(W));
    log.learnCommit(state.promised, 4);
    log.truncate(4);
    expect([log.bytes, log.learned.entries.size, log.learn(3, Z)]).toEqual([0, 0, false]);
  });

  test.each([1, 3, 5])('survive a deferred checkpoint that is truncated below slot %i, whichever later records are durable', (below) => {
    const { records, state, log, recorder, vote } = recorded();
    vote('2.L', 4, W, X);
    const checkpoint = new DeferredCheckpoint(state, 0);
    records.length = 0;
    recorder.learn(4, W);
    recorder.learn(5, X);
    recorder.persistLearned();
    vote('3.L', 5, LOSER);
    log.learnCommit(state.promised, below);
    log.truncate(below);
    checkpoint.onTruncated();
    for (const count of [0, 1, 2]) {
      const expected = [...[W, X, Y, Z, W, X].entries()].slice(below, count === 0 ? 4 : 6);
      expect(learnedIn(records.slice(0, count), checkpoint)).toEqual(Object.fromEntries(expected));
    }
  });

  test('announce a skip mark before the replay, although the acceptor never voted for it', () => {
    const { bench, records, recorder } = recorded();
    recorder.learn(4, skippedCommandsEntry(71, '2.L', { slot: 2, commands: [0] }));
    recorder.persistLearned();
    new LearnerFeed(bench.effects, addressOf('a', 'learner'), recoverAcceptor({ records }).log).resume(0);
    expect(bench.take('synod:logRecovered')).toMatchObject([{ end: 5, marked: new Map([[2, 4]]) }]);
  });

  test('appear in the dump of the log', () => {
    const { records, recorder } = recorded();
    recorder.persistLearned();
    const runs = [0, 2].map((first) => ({ event: 'learned entries', first, count: 2 }));
    expect([...readAcceptorLog({ records }).events()]).toMatchObject([{ event: 'vote' }, ...runs]);
  });
});
