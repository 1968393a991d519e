import { colocated } from '@synod/core';
import { expect, test } from 'vitest';
import { CheckQuorum } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/check-quorum.js';
import { placementOf } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';

const TIMEOUT_MS = 100;
const MAX_ALLOWANCE_MS = 5000;

/** Returns the check of the leader a, elected at time 0. A test may change `syncMs` and `down` afterwards. */
const elect = (syncMs: Record<string, number> = {}) => {
  const down = new Set<string>();
  const context = {
    self: { node: 'a', group: 'log', role: 'leader' },
    now: () => 0,
    lastHeartbeat: (node: string) => (down.has(node) ? undefined : { incarnation: 1, at: 0 }),
    slowSyncMs: (node: string) => syncMs[node] ?? 0,
  };
  const check = new CheckQuorum(context, placementOf(colocated(['a', 'b', 'c'])), MAX_ALLOWANCE_MS, 0);
  /** Returns when and why the leader steps down, if only the acceptors in `replying` reply. */
  const stepDown = (...replying: string[]): string => {
    for (let now = 0; ; now++) {
      for (const node of replying) check.markSeen(node, now);
      const reason = check.stepDownReason(now + 1, TIMEOUT_MS);
      if (reason !== undefined) return `${reason} after ${now} ms`;
    }
  };
  return { check, syncMs, down, stepDown };
};

test('a quorum must have replied within the timeout, and the local acceptor within four timeouts', () => {
  expect([elect().stepDown('a'), elect().stepDown('b', 'c')]).toEqual(['quorum after 100 ms', 'disk after 400 ms']);
});

test('an acceptor gets twice its sync time in addition, up to a limit, and only while its node is alive', () => {
  expect([elect({ b: 700 }).stepDown('a'), elect({ b: 60_000 }).stepDown('a')]).toEqual(['quorum after 1500 ms', 'quorum after 5100 ms']);
  const { down, stepDown } = elect({ b: 700 });
  down.add('b');
  expect(stepDown('a')).toBe('quorum after 100 ms');
});

test("the leader's own disk gets no more time than a possible successor's, and never more than four timeouts", () => {
  const stepDownWith = (slowed: Record<string, number>): string => {
    const { syncMs, down, stepDown } = elect();
    Object.assign(syncMs, slowed);
    down.add('c');
    return stepDown('b');
  };
  expect([{ a: 900 }, { a: 900, b: 120 }, { a: 900, b: 900 }].map(stepDownWith)).toEqual([
    'quorum after 100 ms',
    'quorum after 340 ms',
    'disk after 400 ms',
  ]);
});

test('a leader that was elected on a slow disk keeps that allowance, until the disk has recovered', () => {
  expect(elect({ a: 900 }).stepDown('b')).toBe('disk after 1800 ms');
  const { check, syncMs, stepDown } = elect({ a: 900 });
  syncMs.a = 0;
  check.stepDownReason(0, TIMEOUT_MS);
  syncMs.a = 900;
  expect(stepDown('b', 'c')).toBe('disk after 400 ms');
});

test('a slow acceptor counts as responsive only if the quorum needs it', () => {
  const { check } = elect({ c: 700 });
  check.markSeen('a', 500);
  expect([...check.responsive(500, TIMEOUT_MS)]).toContain('c');
  check.markSeen('b', 500);
  expect([...check.responsive(500, TIMEOUT_MS)]).toEqual(['a', 'b']);
});
