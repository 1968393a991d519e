import { type Entry, EntryType, type Step } from '@synod/core/consensus';
import type { JointQuorum } from '@synod/core/multi-paxos';
import { expect, test } from 'vitest';
import { emptyEntry } from '../../../packages/core/src/replication/log/entry.js';
import { FastValuePicker } from '../../../packages/fast-paxos/src/log/fast-value-picker.js';
import { fastQuorumsOf } from '../../../packages/fast-paxos/src/quorums.js';

const batch = (seq: number): Entry => ({ ...emptyEntry(EntryType.Noop, 1), type: EntryType.Batch, seq });
const [x, y] = [batch(1), batch(2)];
const at = (round: number, step?: number): Step => ({ round, node: 'A', ...(step !== undefined && { step }) });

/** Returns the entries to propose, given the acceptors that have replied and their votes in one slot. */
const picked = (responders: string, ...votes: readonly (readonly [node: string, at: Step, entry: Entry])[]): readonly Entry[] => {
  const picks = new FastValuePicker(() => undefined);
  for (const [node, ballot, entry] of votes) picks.add(node, { slot: 7, ballot, entry });
  return [...picks.made(new Set(responders)).values()];
};

test('the entry of the highest step is picked, even if an earlier step has more votes', () => {
  expect(picked('abc', ['a', at(1), x], ['b', at(1), x], ['c', at(2), y])).toEqual([y]);
  expect(picked('abc', ['a', at(2), y], ['b', at(1), x], ['c', at(1), x])).toEqual([y]);
  expect(picked('abc', ['a', at(2, -2), x], ['b', at(2, -2), x], ['c', at(2, -1), y])).toEqual([y]);
});

test('only the last vote of an acceptor counts, in whichever order its votes are reported', () => {
  expect(picked('a', ['a', at(1), x], ['a', at(2), y])).toEqual([y]);
  expect(picked('a', ['a', at(2), y], ['a', at(1), x])).toEqual([y]);
});

test('the votes of an acceptor whose reply is incomplete do not count', () => {
  expect(picked('ab', ['a', at(1), x], ['c', at(2), y])).toEqual([x]);
  expect(picked('ab', ['c', at(2), y])).toEqual([]);
});

test('a fast step is judged by the acceptors of its own era', () => {
  const eras = ['abcd', 'aef'].map((members) => ({
    quorum: fastQuorumsOf([...members]),
    among: (nodes: ReadonlySet<string>) => new Set([...members].filter((node) => nodes.has(node))),
    keyOf: (node: string) => node,
  }));
  const picks = FastValuePicker.forPhase1({ all: eras.toReversed(), of: (era: number) => eras[era] } as unknown as JointQuorum);
  for (const [node, entry] of Object.entries({ a: y, b: x, c: x })) picks.add(node, { slot: 7, ballot: at(1, -1), entry });
  // b, c and d may have chosen x. The acceptors of the next era know only y.
  expect([...picks.made(new Set('abce')).values()]).toEqual([x]);
});
