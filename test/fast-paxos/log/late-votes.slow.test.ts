import { describe, expect, test } from 'vitest';
import type { FastAccepted } from '../../../packages/fast-paxos/src/log/messages.js';
import type { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { happened, opened } from './opened.js';

/** Longer than the time in ms within which a command with an unknown outcome must settle. */
const LATER_MS = 20_000;

const payments = (t: ScriptedCluster): number => t.applied('C').filter((command) => command === 'pay').length;

describe('a command whose outcome is unknown takes effect soon or never', () => {
  test.each<[when: string, isCutOff: boolean]>([
    ['the coordinator never received the only vote for it', false],
    ['the acceptor that cast the only vote for it returns under another leader', true],
  ])('if %s', (_, isCutOff) => {
    const t = opened();
    const x = t.submit('B', 'pay', 500);
    t.deliver('B→E', 'fastPropose').lose('*→*').cut('B→*', '*→B').runFor(600);
    expect(t.outcomeOf(x)).toMatchObject({ message: expect.stringContaining('may within 10 s') });
    // After its restart, B does not retry the command. The other nodes are a fast quorum.
    t.heal().restart('B');
    if (isCutOff) t.cut('E→*', '*→E');
    t.runFor(LATER_MS);
    const before = payments(t);
    t.heal().crash('A').crash('B').runFor(10_000);
    expect(['C', 'D', 'E'].some((node) => t.leads(node))).toBe(true);
    expect(payments(t)).toBe(before);
  });

  test('if it reaches the acceptors long after its caller timed out', () => {
    const t = opened();
    const x = t.submit('B', 'pay', 500);
    const late = t.hold('B→*', 'fastPropose');
    t.lose('*→*').cut('B→*').runFor(LATER_MS);
    expect(t.outcome(x)).toBe('unknown');
    t.heal().release(late).runFor(1000);
    expect(payments(t)).toBe(0);
  });
});

test('an acceptor casts no fast vote in a slot that it knows to be decided', () => {
  const t = opened();
  const x = t.submit('B', 'x', 5000);
  const late = t.hold('B→E', 'fastPropose');
  expect(late).toHaveLength(1);
  t.runFor(300);
  expect(t.outcome(x)).toBeTypeOf('number');
  t.release(late).deliverPending('B→E', 'fastPropose');
  expect(t.onWire('E→*').filter((line) => /fastAccepted/.test(line))).toEqual([]);
});

test('neither the coordinator nor learners add votes of an earlier ballot to those of the current one', () => {
  const t = opened();
  const before = { round: 1, node: 'A' };
  t.trigger('A', 'leader', { kind: 'fallBack', ballot: before, reason: 'told so' } as never).runFor(100);
  const x = t.submit('B', 'x');
  t.deliver('B→A', 'fastPropose').deliver('A→B', 'fastAccepted').deliver('B→A', 'fastAccepted');
  const [vote] = t.hold('B→C', 'fastAccepted');
  const early = { ...(vote?.message as FastAccepted), at: { ...before, step: -1 } };
  for (const node of ['C', 'D', 'E']) t.send(`${node}→A`, 'acceptor', 'leader', early).send(`${node}→B`, 'acceptor', 'learner', early);
  expect([happened(t, 'fastChoose'), t.outcome(x)]).toEqual([false, undefined]);
  t.deliverAll();
  expect([happened(t, 'fastChoose'), t.outcome(x)]).toEqual([true, expect.any(Number)]);
});
