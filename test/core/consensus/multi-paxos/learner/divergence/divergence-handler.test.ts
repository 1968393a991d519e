import { describe, expect, test } from 'vitest';
import type { StateDigest, WriteSkipMark } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { skippedCommandsEntry } from '../../../../../../packages/core/src/replication/log/skipped-commands.js';
import { addressOf } from '../../../fixtures.js';
import { begun, command, learning, opened } from '../learner-fixtures.js';

describe('a learner that others contradict', () => {
  const [b, c] = [addressOf('b', 'learner'), addressOf('c', 'learner')];

  /** Returns a learner that has asked for a mark, and has hashed its state there unless the mark is lost. */
  const disputed = (isMarked = true) => {
    const clock = { now: 0 };
    const bench = learning({ now: () => clock.now });
    const { learner, sent } = bench;
    learner.chosen({ kind: 'chosen', first: 0, entries: [begun('1.a'), opened, command('x')], commit: 3 });
    learner['synod:digestMismatch']({ kind: 'synod:digestMismatch', others: ['b', 'c'], finding: 'results outvoted', from: 2, to: 2 });
    const request = sent.find(({ kind }) => kind === 'synod:writeSkipMark') as WriteSkipMark;
    if (isMarked) learner.chosen({ kind: 'chosen', first: 3, entries: [skippedCommandsEntry(0, '1.a', request)], commit: 4 });
    for (let step = 0; step < 3; step++) learner['synod:hashStepTimer']();
    const hashes = (): StateDigest[] => sent.filter(({ kind }) => kind === 'stateDigest') as StateDigest[];
    return { ...bench, clock, hashes, own: hashes()[0] as StateDigest };
  };

  test("waits at the mark, repeats its request, and continues once a majority has its state's hash", () => {
    const { learner, gauges, clock, hashes, own } = disputed();
    clock.now += DEFAULTS.retry;
    learner['synod:comparisonRetryTimer']();
    expect([gauges.health, hashes().at(-1)]).toMatchObject([{ state: 'checking' }, { at: 4, wantsReply: true }]);
    learner.stateDigest({ ...own, wantsReply: true }, b);
    expect(hashes().at(-1)).toEqual(own);
    expect(gauges.health).toEqual({ state: 'serving' });
  });

  test('is repaired if a majority has another hash', () => {
    const { learner, gauges, own } = disputed();
    for (const peer of [b, c]) learner.stateDigest({ ...own, digest: 'other' }, peer);
    expect(gauges.health).toMatchObject({ state: 'repairing' });
  });

  test('serves again if the hashes are late, and is repaired once they show that its state differs', () => {
    const { learner, gauges, clock, machine, own } = disputed();
    Object.assign(machine, { digest: () => own.digest });
    clock.now = 10_000;
    learner['synod:comparisonRetryTimer']();
    expect(gauges.health).toEqual({ state: 'serving' });
    for (const peer of [b, c]) learner.stateDigest({ ...own, digest: 'other' }, peer);
    expect(gauges.health).toMatchObject({ state: 'repairing', reason: expect.stringContaining(`${own.digest} here, and other at b`) });
  });

  test('is repaired on the evidence of the digests if the log never gets a mark', () => {
    const { learner, gauges, clock } = disputed(false);
    expect(gauges.health).toEqual({ state: 'serving' });
    clock.now = 10_000;
    learner['synod:comparisonRetryTimer']();
    expect(gauges.health).toMatchObject({ state: 'repairing', slot: 2 });
  });
});

describe('a learner that has executed two marks', () => {
  const twiceMarked = () => {
    const clock = { now: 0 };
    const { learner, gauges, machine } = learning({ now: () => clock.now });
    Object.assign(machine, { digest: () => 'own' });
    const mark = skippedCommandsEntry(0, '1.a', { slot: 0, commands: [] });
    learner.chosen({ kind: 'chosen', first: 0, entries: [begun('1.b'), opened, mark, mark], commit: 4 });
    for (let step = 0; step < 2; step++) learner['synod:hashStepTimer']();
    const receive = (at: number, ...digests: readonly string[]): void => {
      for (const [i, digest] of digests.entries())
        learner.stateDigest({ kind: 'stateDigest', at, digest, value: [], wantsReply: false }, addressOf('bc'[i] as string, 'learner'));
    };
    return { learner, gauges, clock, receive };
  };

  test('reports no tie at the first, but one at the second, and keeps serving', () => {
    const { gauges, receive } = twiceMarked();
    receive(3, 'one', 'other');
    expect(gauges.isSplit).toBeUndefined();
    receive(4, 'one', 'other');
    expect(gauges).toMatchObject({ health: { state: 'serving' }, isSplit: true, split: { at: 4, states: [['a'], ['b'], ['c']] } });
  });

  test('waits for the second if it is outvoted at the first, and serves again if a majority agrees there', () => {
    const { gauges, receive } = twiceMarked();
    receive(3, 'other', 'other');
    expect(gauges.health).toMatchObject({ state: 'checking' });
    receive(4, 'own', 'other');
    expect(gauges.health).toEqual({ state: 'serving' });
  });

  test('is repaired if it is outvoted at the first, and the second gets no verdict', () => {
    const { learner, gauges, clock, receive } = twiceMarked();
    receive(3, 'other', 'other');
    clock.now = 10_000;
    learner['synod:comparisonRetryTimer']();
    expect(gauges.health).toMatchObject({ state: 'repairing', cause: 'outvoted' });
  });
});
