import { msgpack, type StateMachine } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { SnapshotSender } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/snapshot-transfer.js';
import type {
  ComparisonStateRequest,
  SnapshotFragment,
  SnapshotRequest,
} from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import type { Entry } from '../../../../../../packages/core/src/replication/log/entry.js';
import { Replica } from '../../../../../../packages/core/src/replication/replica.js';
import { showDataInMessages } from '../../../../../support/show-data.js';
import { addressOf } from '../../../fixtures.js';
import { ListMachine } from '../../../list-machine.js';
import { begun, CODECS, command, learning, noop, opened } from '../learner-fixtures.js';

showDataInMessages();

describe('a learner that others contradict in log format 9', () => {
  const contradicted = { kind: 'synod:digestMismatch', others: ['b', 'c'], most: 'answered otherwise' } as const;
  const log = [begun('1.a', 9), opened, command('x'), command('y', 2)];

  /** Returns a donor of the snapshot of a replica that has executed these entries. */
  const stateOf = (entries: readonly Entry[]) => {
    const replica = new Replica(new ListMachine() as StateMachine, CODECS, DEFAULTS.sessions);
    for (const entry of entries) replica.execute(entry);
    const donor = new SnapshotSender({ uint32: () => 0 });
    return ({ transfer, fragment }: Pick<ComparisonStateRequest, 'transfer' | 'fragment'>): SnapshotFragment =>
      donor.fragment('a', transfer, fragment, 0, () => ({ next: replica.next, pieces: replica.snapshot() })) as SnapshotFragment;
  };

  test.each([
    [2, 2, /executed slot 2 \(.*x.*\) differently from b and c/],
    [2, 3, /executed slots 2 to 3 \(.*x.*y.*\) differently from b and c/],
  ])(
    'is repaired in a later turn, after sending its pending messages, if states cannot be compared (slots %i to %i)',
    (from, to, message) => {
      const { learner, timers, gauges } = learning();
      learner.chosen({ kind: 'chosen', first: 0, entries: log, commit: 4 });
      learner['synod:digestMismatch']({ ...contradicted, from, to });
      expect(timers.has('doubt')).toBe(true);
      learner['synod:legacyComparisonRetryTimer']();
      expect(gauges.health).toMatchObject({ state: 'repairing', reason: expect.stringMatching(message) });
    },
  );

  test('serves no requests until the comparison clears it, and then processes the queued work', () => {
    const { learner, sent, machine } = learning({ comparable: true });
    learner.chosen({ kind: 'chosen', first: 0, entries: log.slice(0, 3), commit: 3 });
    learner['synod:digestMismatch']({ ...contradicted, from: 2, to: 2 });
    const [request] = sent.filter(({ kind }) => kind === 'synod:comparisonStateRequest') as ComparisonStateRequest[];
    sent.length = 0;
    learner.decided({ kind: 'decided', first: 3, entries: log.slice(3), answer: true });
    learner.query({ kind: 'query', origin: 'b', id: 1, index: 0, queries: [msgpack().encode('all')] });
    learner.catchUp({ kind: 'catchUp', next: 0 }, addressOf('b', 'learner'));
    learner['synod:legacyComparisonRetryTimer']();
    expect(machine.applied).toEqual(['x']);
    expect(sent.filter(({ kind }) => ['reply', 'synod:queryResults', 'snapshotOffer'].includes(kind))).toEqual([]);
    // The donor is ahead of this learner.
    const answer = stateOf(log);
    learner.snapshotFragment(answer(request as ComparisonStateRequest), addressOf('b', 'learner'));
    learner.snapshotFragment(
      answer(sent.findLast(({ kind }) => kind === 'synod:comparisonStateRequest') as ComparisonStateRequest),
      addressOf('b', 'learner'),
    );
    learner['synod:legacyComparisonRetryTimer']();
    expect(sent.map(({ kind }) => kind)).toContain('synod:suspectedLearnerResumed');
    learner['synod:continueExecution']();
    expect(machine.applied).toEqual(['x', 'y']);
    expect(sent.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['reply', 'synod:queryResults']));
  });

  test('stops serving requests if a majority turns out to agree during a comparison', () => {
    const { learner, sent } = learning({ comparable: true });
    learner.chosen({ kind: 'chosen', first: 0, entries: log, commit: 4 });
    const ask = (): void => learner.query({ kind: 'query', origin: 'b', id: 1, index: 0, queries: [msgpack().encode('all')] });
    const answered = (): number => sent.filter(({ kind }) => kind === 'synod:queryResults').length;
    learner['synod:digestMismatch']({ ...contradicted, from: 2, to: 2, most: 'differ' });
    ask();
    expect(answered()).toBe(1);
    learner['synod:digestMismatch']({ ...contradicted, from: 3, to: 3 });
    ask();
    expect(answered()).toBe(1);
  });

  test('is repaired on the evidence of the results if its peers do not send their states in time', () => {
    let now = 0;
    const { learner, gauges } = learning({ comparable: true, now: () => now });
    learner.chosen({ kind: 'chosen', first: 0, entries: log, commit: 4 });
    learner['synod:digestMismatch']({ ...contradicted, from: 2, to: 2 });
    for (; now < 2000; now += 100) learner['synod:legacyComparisonRetryTimer']();
    learner['synod:legacyComparisonRetryTimer']();
    expect(gauges.health).toMatchObject({ state: 'repairing', cause: 'outvoted' });
  });

  test('names the slot in its report even if it installed a snapshot and never had that entry', () => {
    const { learner, sent, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit: 3 });
    learner.snapshotOffer({ kind: 'snapshotOffer', next: 3 }, addressOf('b', 'learner'));
    const request = sent.findLast(({ kind }) => kind === 'snapshotRequest') as SnapshotRequest;
    const answer = stateOf([noop, noop, noop]);
    for (const fragment of [0, 1]) learner.snapshotFragment(answer({ ...request, fragment }), addressOf('b', 'learner'));
    expect(gauges.applied).toBe(3);
    learner['synod:digestMismatch']({ ...contradicted, from: 2, to: 2 });
    learner['synod:legacyComparisonRetryTimer']();
    expect(gauges.health).toMatchObject({ reason: expect.stringContaining('executed slot 2 differently from b and c') });
  });
});
