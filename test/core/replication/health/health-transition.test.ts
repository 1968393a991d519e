import { expect, test } from 'vitest';
import {
  type Evidence,
  HEALTHY,
  type Health,
  isTrusted,
  transition,
} from '../../../../packages/core/src/replication/health/health-transition.js';
import type { HealthCause } from '../../../../packages/core/src/status/replica-health.js';

const finding = (cause: HealthCause) => ({ cause, slot: 5, reason: cause });
const suspected = (cause: HealthCause): Evidence => ({ kind: 'suspected', ...finding(cause) });
const confirmed = (cause: HealthCause, donors = ['b']): Evidence => ({ kind: 'confirmed', ...finding(cause), donors });
const cleared = (cause: HealthCause): Evidence => ({ kind: 'cleared', cause });
const HALTED: Evidence = { kind: 'halted', ...finding('crashed') };
const FATAL: Evidence = { kind: 'fatal', ...finding('replay differs'), error: 'stop' };
const SPLIT: Evidence = { kind: 'split' };
const overruled = (donor: string): Evidence => ({ kind: 'overruled', donor });
const agreed = (isUnanimous: boolean): Evidence => ({ kind: 'agreed', isUnanimous });
const INSTALLED: Evidence = { kind: 'installed' };

const after = (evidence: readonly Evidence[], { time = 0, now = 0, from = HEALTHY } = {}): Health =>
  evidence.reduce((health, each) => transition(health, each, { now, next: 7, time }), from);

test.each<[string, Evidence[], string, boolean]>([
  ['a throw blocks only the next slot', [suspected('threw')], 'checking threw', true],
  ['a verdict ends the wait', [suspected('threw'), cleared('threw')], 'serving', true],
  ['a contradicting digest hides the state', [suspected('outvoted')], 'checking outvoted', false],
  ['it takes precedence over a throw', [suspected('threw'), suspected('outvoted'), cleared('threw')], 'checking outvoted', false],
  ['a throw does not replace it', [suspected('outvoted'), suspected('threw'), confirmed('threw'), HALTED], 'checking outvoted', false],
  ['damage takes precedence over it', [suspected('outvoted'), suspected('damaged'), cleared('outvoted')], 'checking damaged', false],
  ['a quarantine ends with a retry or skip', [HALTED, cleared('crashed')], 'serving', true],
  ['a quarantine ends with a later snapshot', [HALTED, INSTALLED], 'serving', true],
  ['a repair ends only with a snapshot', [confirmed('outvoted'), cleared('outvoted'), suspected('damaged')], 'repairing outvoted', false],
  ['a wrong state replaces the repair of a throw', [confirmed('threw'), confirmed('outvoted')], 'repairing outvoted', false],
  ['a split replaces nothing', [SPLIT], 'serving', true],
  ["a replica copies the operator's choice, and may still be read", [SPLIT, overruled('b')], 'repairing tied', true],
  ['that repair can be abandoned', [overruled('b'), cleared('tied')], 'serving', true],
  ["the operator's choice does not hide a wrong state", [confirmed('outvoted'), overruled('c')], 'repairing outvoted', false],
  ['it does not end a quarantine', [HALTED, overruled('b')], 'quarantined crashed', true],
  ['an outvoted replica that the operator chooses serves again', [confirmed('outvoted'), { kind: 'chosen' }], 'serving', true],
  ['a repair needs a donor', [confirmed('threw', [])], 'failed threw', false],
  ['a failure is final', [FATAL, INSTALLED, cleared('replay differs'), confirmed('outvoted')], 'failed replay differs', false],
])('%s', (_, evidence, expected, trusted) => {
  const health = after(evidence);
  expect([`${health.status.state} ${health.status.cause ?? ''}`.trim(), isTrusted(health)]).toEqual([expected, trusted]);
});

test("the operator's repair has a durable record only from the installation of the chosen state until that is saved", () => {
  const evidence: Evidence[] = [overruled('b'), INSTALLED, { kind: 'saved' }];
  expect([1, 2, 3].map((count) => after(evidence.slice(0, count)).record)).toEqual([undefined, { next: 7, donors: ['b'] }, undefined]);
});

test('for twenty minutes after a tie, no number of repairs stops an outvoted replica', () => {
  const repairs = [confirmed('outvoted'), INSTALLED, confirmed('outvoted'), INSTALLED, confirmed('outvoted')];
  const from = after([SPLIT, agreed(false)]);
  expect([1_199_999, 1_200_000].map((time) => after(repairs, { from, time }).status.state)).toEqual(['repairing', 'failed']);
});

test('an installed state is a copy until all hashes agree', () => {
  const evidence = [INSTALLED, agreed(false), agreed(true)];
  expect([0, 1, 2, 3].map((count) => after(evidence.slice(0, count)).isCopy)).toEqual([false, true, true, false]);
});

test('a wrong state has a durable record until its replacement is saved, and an intact one has none', () => {
  const record = { next: 7, donors: ['b'] };
  expect(after([confirmed('outvoted'), { kind: 'saved' }, INSTALLED]).record).toEqual(record);
  expect(after([confirmed('outvoted'), INSTALLED, { kind: 'saved' }]).record).toBeUndefined();
  expect(after([confirmed('threw')])).toMatchObject({ source: record, record: undefined });
  expect(after([{ kind: 'recovered', record }])).toMatchObject({ status: { state: 'repairing' }, source: record });
});

test('the third repair within ten minutes fails', () => {
  const from = after([confirmed('threw'), INSTALLED, confirmed('damaged'), INSTALLED]);
  expect([599_999, 600_000].map((now) => after([confirmed('outvoted')], { from, now }).status.state)).toEqual(['failed', 'repairing']);
});
