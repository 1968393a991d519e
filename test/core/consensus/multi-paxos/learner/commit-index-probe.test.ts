import { topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import type { RoleBench } from '../../role-bench.js';
import { feed, LOG, startLearner, upToDate } from './learner-bench.js';

const ALL = ['proposer', 'leader', 'acceptor', 'learner'];
const UNANSWERED = expect.stringContaining('no other node has reported');

/** Starts a learner that has executed two slots, and has repeated its first requests since. */
const probing = (): { t: RoleBench; nonce: number } => {
  const t = feed(startLearner({ isProbeAnswered: false }), 0, 2).clear();
  const requests = t.fire('commitIndexProbe').take('synod:catchUpRequest');
  expect(requests).toMatchObject([
    { next: 2, to: 'learner@b' },
    { next: 2, to: 'learner@c' },
  ]);
  return { t, nonce: requests[0]?.nonce as number };
};

describe('a learner that has started', () => {
  test('asks the other learners and the witnesses, unless it is the only learner', () => {
    const asked = (b: readonly string[]) => {
      const t = startLearner({ placed: topology({ a: ALL, b, c: ['acceptor'] }), isProbeAnswered: false });
      return [t.take('synod:catchUpRequest').map(({ to }) => to), t.gauges.catchingUp];
    };
    expect([asked(ALL), asked(['acceptor'])]).toEqual([
      [['learner@b', 'acceptor@c'], UNANSWERED],
      [[], undefined],
    ]);
  });

  test('is catching up until it has reached the highest answer with its nonce, and then stops asking', () => {
    const { t, nonce } = probing();
    const answer = { kind: 'synod:catchUpResponse', first: 0, entries: [] } as const;
    expect(t.receive({ ...answer, commit: 2, nonce: nonce + 1 }, 'learner@b').gauges.catchingUp).toEqual(UNANSWERED);
    expect(
      t.receive({ kind: 'synod:catchUpResponse', first: 1, entries: LOG.slice(1, 2), commit: 2 }, 'learner@b').gauges.catchingUp,
    ).toEqual(UNANSWERED);
    expect(t.timers.commitIndexProbe).toBe(DEFAULTS.retry);
    t.receive({ ...answer, commit: 4, nonce }, 'learner@b').receive({ ...answer, commit: 2, nonce }, 'learner@c');
    expect(t.gauges.catchingUp).toBe('it must still execute at least 2 slots of the log');
    expect(feed(t, 2, 4).gauges.catchingUp).toBeUndefined();
    expect([t.fire('commitIndexProbe').take('synod:catchUpRequest'), t.timers.commitIndexProbe]).toEqual([[], undefined]);
  });

  test('asks a peer at once that has started later', () => {
    const { t, nonce } = probing();
    expect(t.receive({ kind: 'synod:catchUpRequest', next: 0, nonce: 77 }, 'learner@c').take('synod:catchUpRequest')).toMatchObject([
      { nonce, to: 'learner@c' },
    ]);
  });
});

test('a learner answers a probe without entries, even if the sender is ahead', () => {
  expect(upToDate().receive({ kind: 'synod:catchUpRequest', next: 9, nonce: 77 }, 'learner@b').take()).toEqual([
    { kind: 'synod:catchUpResponse', first: 9, entries: [], commit: 4, nonce: 77, to: 'learner@b' },
  ]);
});
