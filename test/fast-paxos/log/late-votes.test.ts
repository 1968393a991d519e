import { describe, expect, test } from 'vitest';
import type { FastAccepted } from '../../../packages/fast-paxos/src/log/messages.js';
import type { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { happened, opened } from './opened.js';

/** Longer than a caller is told to wait for what came of its command. */
const LATER = 20_000;

const payments = (t: ScriptedCluster): number => t.applied('C').filter((command) => command === 'pay').length;

describe('a command whose outcome is unknown takes effect soon or never', () => {
  test.each<[when: string, isAway: boolean]>([
    ['the coordinator never heard of the only vote for it', false],
    ['the acceptor that cast the only vote for it is back when there is another leader', true],
  ])('if %s', (_, isAway) => {
    const t = opened();
    const x = t.submit('B', 'pay', 500);
    t.deliver('B→E', 'fastPropose').lose('*→*').cut('B→*', '*→B').runFor(600);
    expect(t.outcomeOf(x)).toMatchObject({ message: expect.stringContaining('may within 10 s') });
    // Its next life does not ask what came of it. The others are a fast quorum.
    t.heal().restart('B');
    if (isAway) t.cut('E→*', '*→E');
    t.runFor(LATER);
    const before = payments(t);
    t.heal().crash('A').crash('B').runFor(10_000);
    expect(['C', 'D', 'E'].some((node) => t.leads(node))).toBe(true);
    expect(payments(t)).toBe(before);
  });

  test('if it reaches the acceptors long after its caller gave up', () => {
    const t = opened();
    const x = t.submit('B', 'pay', 500);
    const late = t.hold('B→*', 'fastPropose');
    t.lose('*→*').cut('B→*').runFor(LATER);
    expect(t.outcome(x)).toBe('unknown');
    t.heal().release(late).runFor(1000);
    expect(payments(t)).toBe(0);
  });
});

test('an acceptor that knows of a decision does not vote for something else in its slot', () => {
  const t = opened();
  const x = t.submit('B', 'x', 5000);
  const late = t.hold('B→E', 'fastPropose');
  expect(late).toHaveLength(1);
  t.runFor(300);
  expect(t.outcome(x)).toBeTypeOf('number');
  t.release(late).deliverPending('B→E', 'fastPropose');
  expect(t.onWire('E→*').filter((said) => /fastAccepted/.test(said))).toEqual([]);
});

test('votes at an earlier ballot are not added to those at the present one, by its coordinator or by learners', () => {
  const t = opened();
  const before = { round: 1, node: 'A' };
  t.tell('A', 'leader', { kind: 'fallBack', ballot: before, reason: 'told so' } as never).runFor(100);
  const x = t.submit('B', 'x');
  t.deliver('B→A', 'fastPropose').deliver('A→B', 'fastAccepted').deliver('B→A', 'fastAccepted');
  const [vote] = t.hold('B→C', 'fastAccepted');
  const early = { ...(vote?.message as FastAccepted), at: { ...before, step: -1 } };
  for (const node of ['C', 'D', 'E']) t.send(`${node}→A`, 'acceptor', 'leader', early).send(`${node}→B`, 'acceptor', 'learner', early);
  expect([happened(t, 'fastChoose'), t.outcome(x)]).toEqual([false, undefined]);
  t.deliverAll();
  expect([happened(t, 'fastChoose'), t.outcome(x)]).toEqual([true, expect.any(Number)]);
});
