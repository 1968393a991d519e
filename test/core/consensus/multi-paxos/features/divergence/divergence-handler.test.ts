import { describe, expect, test } from 'vitest';
import type { CancelBatch, StateDigest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { skippedCommandsEntry } from '../../../../../../packages/core/src/replication/log/skipped-commands.js';
import { addressOf } from '../../../fixtures.js';
import { begun, command, learning, opened } from '../../learner/learner-fixtures.js';

describe('a learner that others contradict', () => {
  const [b, c] = [addressOf('b', 'learner'), addressOf('c', 'learner')];

  /** Returns a learner that has asked for a mark, and has hashed its state there unless the mark is lost. */
  const disputed = (isMarked = true) => {
    const clock = { now: 0 };
    const bench = learning({ now: () => clock.now });
    const { learner, sent } = bench;
    learner.chosen({ kind: 'chosen', first: 0, entries: [begun('1.a'), opened, command('x')], commit: 3 });
    learner.contradicted({ kind: 'contradicted', others: ['b', 'c'], most: 'answered otherwise', from: 2, to: 2 });
    const request = sent.find(({ kind }) => kind === 'cancelBatch') as CancelBatch;
    if (isMarked) learner.chosen({ kind: 'chosen', first: 3, entries: [skippedCommandsEntry(0, '1.a', request)], commit: 4 });
    for (let step = 0; step < 3; step++) learner.scanTimer();
    const hashes = (): StateDigest[] => sent.filter(({ kind }) => kind === 'stateDigest') as StateDigest[];
    return { ...bench, clock, hashes, own: hashes()[0] as StateDigest };
  };

  test("waits at the mark, repeats its request, and continues once a majority has its state's hash", () => {
    const { learner, gauges, clock, hashes, own } = disputed();
    clock.now += DEFAULTS.retry;
    learner.comparisonTimer();
    expect([gauges.health, hashes().at(-1)]).toMatchObject([{ state: 'checking' }, { at: 4, wantsReply: true }]);
    learner.stateDigest({ ...own, wantsReply: true }, b);
    expect(hashes().at(-1)).toEqual(own);
    expect(gauges.health).toEqual({ state: 'serving' });
  });

  test('stops if a majority has another hash', () => {
    const { learner, own } = disputed();
    learner.digestsDiscarded();
    learner.stateDigest({ ...own, digest: 'other' }, b);
    expect(() => learner.stateDigest({ ...own, digest: 'other' }, c)).toThrow(expect.objectContaining({ code: 'ANSWERED_ALONE' }));
  });

  test('serves again if the hashes are late, and stops once they show that its state differs', () => {
    const { learner, gauges, clock, machine, own } = disputed();
    Object.assign(machine, { digest: () => own.digest });
    learner.digestsDiscarded();
    clock.now = 10_000;
    learner.comparisonTimer();
    expect(gauges.health).toEqual({ state: 'serving' });
    learner.stateDigest({ ...own, digest: 'other' }, b);
    expect(() => learner.stateDigest({ ...own, digest: 'other' }, c)).toThrow(expect.objectContaining({ code: 'ANSWERED_ALONE' }));
  });

  test('stops on the evidence of the digests if the log never gets a mark', () => {
    const { learner, gauges, clock } = disputed(false);
    expect(gauges.health).toEqual({ state: 'serving' });
    clock.now = 10_000;
    learner.comparisonTimer();
    expect(() => learner.digestsDiscarded()).toThrow(/diverged from b and c at slot 2/);
  });
});
