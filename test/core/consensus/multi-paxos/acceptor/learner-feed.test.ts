import { describe, expect, test } from 'vitest';
import { Effects } from '../../../../../packages/core/src/actor/effect.js';
import { LearnerFeed } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/learner-feed.js';
import { VotedLog } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/voted-log.js';
import type { MultiPaxosMessage } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { MESSAGE_CHUNK_BYTES } from '../../../../../packages/core/src/consensus/multi-paxos/shared/message-size-limits.js';
import { skippedCommandsEntry } from '../../../../../packages/core/src/replication/log/skipped-commands.js';
import { AcceptorBench } from '../../acceptor-bench.js';
import { addressOf, ballotOf, entryOf, kindsOf } from '../../fixtures.js';
import { RoleBench } from '../../role-bench.js';

describe('a learner', () => {
  const learner = addressOf('a1', 'learner');

  test('receives the recovered end of the local log once, and no entry twice', () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
    acceptor.accept('1.A', 2, ['x', 'y']);
    acceptor.accept('1.A', 0, ['v', 'w'], { commit: 2 });
    acceptor.restart();
    expect(acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 0 }, learner)).toMatchObject([
      { kind: 'synod:logRecovered', end: 4 },
      { kind: 'chosen', first: 0 },
    ]);
    expect(acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 1 }, learner)).toEqual([]);
    expect(acceptor.heartbeat('1.A', { round: 0, commit: 2 })).toEqual([]);
  });

  test('receives a long local log in chunks, with a pause after each', () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
    const entries = Array.from({ length: 10 }, () => ({ ...entryOf('x'), payload: new Uint8Array(100_000) }));
    acceptor.receive({ kind: 'accept', ballot: ballotOf('1.A'), first: 0, entries, commit: 10, truncate: 0 });
    const handed = (): number =>
      acceptor.sent.reduce((sum, { message }) => sum + (message.kind === 'chosen' ? message.entries.length : 0), 0);
    acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 0 }, learner);
    const first = handed();
    expect(first).toBeGreaterThan(0);
    expect(first).toBeLessThan(10);
    acceptor.heartbeat('1.A', { commit: 10 });
    expect(handed()).toBe(0);
    let all = first;
    for (let pieces = 0; pieces < 10 && all < 10; pieces++) {
      acceptor.receive({ kind: 'synod:feedTimer' }, learner);
      all += handed();
    }
    expect(all).toBe(10);
  });

  test('receives the highest slot of a skip entry for each batch, regardless of the order of the votes', () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
    for (const slot of [9, 7]) {
      const entries = [skippedCommandsEntry(0, undefined, { slot: 5, commands: [0] })];
      acceptor.receive({ kind: 'accept', ballot: ballotOf('1.A'), first: slot, entries, commit: 0, truncate: 0 });
    }
    acceptor.restart();
    expect(acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 0 }, learner)).toMatchObject([
      { kind: 'synod:logRecovered', end: 10, marked: new Map([[5, 9]]) },
    ]);
  });

  test.each(['with a learner', 'without a learner'] as const)('is notified when the local acceptor is admitted: %s', (learns) => {
    const acceptor = new AcceptorBench('a1', ['a1'], learns);
    expect(kindsOf(acceptor.sent.map(({ message }) => message)).includes('synod:acceptorAdmitted')).toBe(learns === 'with a learner');
  });

  test('on another node receives the decided entries that it lacks, if there are any', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w'], { commit: 2 });
    const replies = [0, 2].map((next) => acceptor.receive({ kind: 'synod:catchUpRequest', next }, addressOf('b', 'learner')));
    expect(replies).toMatchObject([[{ kind: 'synod:catchUpResponse', first: 0, commit: 2 }], []]);
  });
});

test('the feed skips to the position that the learner has reached by other means, and continues a long log on its timer', () => {
  const t = new RoleBench('acceptor');
  const log = new VotedLog();
  for (const slot of [1, 2]) log.vote(ballotOf('1.A'), slot, { ...entryOf('x'), payload: new Uint8Array(MESSAGE_CHUNK_BYTES) });
  log.learnCommit(ballotOf('1.A'), 3);
  const feed = new LearnerFeed(t.effects, t.context.address('learner'), log);
  t.role = { 'synod:feedTimer': () => feed.resumeAfterPause() };
  for (const next of [0, 1]) feed.resume(next);
  expect(
    t
      .fire('hand')
      .take('chosen')
      .map(({ first, entries }) => [first, entries.length]),
  ).toEqual([
    [0, 0],
    [1, 1],
    [2, 1],
  ]);
});

test('on a slow disk, the feed overtakes the pending writes, and repeats once the entries that these may hold back', () => {
  const sent: [first: number, count: number, bypassesDisk: boolean][] = [];
  const effects = new Effects<MultiPaxosMessage>((effect) => {
    if (effect.effect !== 'send') return;
    const message = effect.message as MultiPaxosMessage;
    if (message.kind === 'chosen') sent.push([message.first, message.entries.length, effect.bypassesDisk === true]);
  });
  const log = new VotedLog();
  const feed = new LearnerFeed(effects, addressOf('a1', 'learner'), log);
  const choose = (slot: number): void => {
    log.vote(ballotOf('1.A'), slot, entryOf('x'));
    log.learnCommit(ballotOf('1.A'), slot + 1);
    feed.feed();
  };
  feed.resume(0);
  for (const slot of [0, 1]) choose(slot);
  for (const slot of [2, 3]) {
    feed.onSlowDisk(1);
    choose(slot);
  }
  feed.onHealthyDisk();
  choose(4);
  expect(sent).toEqual([
    [0, 1, false],
    [1, 1, false],
    [1, 2, true],
    [3, 1, true],
    [4, 1, false],
  ]);
});
