import type { SynodError } from '@synod/core';
import type { CellView, NodeView } from '@synod/playground/history';
import {
  describeQuorums,
  describeRefusal,
  nodesOf,
  quorumKindsOf,
  quorumsOf,
  Recording,
  ScenarioRunner,
  STAGES,
  scenarioOf,
  stageOf,
} from '@synod/playground/history';
import { ChosenValueTracker } from '@synod/playground/page/chosen-value-tracker';
import { expect, test } from 'vitest';

const NODES = 4;
const isTea = ({ vote }: CellView): boolean => vote?.text === 'tea';
const choices = STAGES.filter(({ fixedQuorums }) => fixedQuorums === undefined).flatMap(({ name }) =>
  quorumKindsOf(name).map(({ kind, first }) => ({ protocol: name, kind, quorums: first(NODES) })),
);

test.each(choices)('$protocol decides with the quorums "$kind", and the value is then highlighted as chosen', ({ protocol, quorums }) => {
  const scene = scenarioOf(
    { protocol, nodes: NODES, seed: 1, quorums, acts: [{ at: 1000, do: 'propose', node: 'b', text: 'tea' }] },
    STAGES,
  );
  const recording = new Recording(nodesOf(NODES));
  recording.add(new ScenarioRunner(scene, stageOf(protocol)).run(1400));
  expect(recording.violation).toBeUndefined();
  expect(recording.lines.some(({ text }) => /client at b: tea is/.test(text))).toBe(true);
  const chosen = new ChosenValueTracker(recording, () => quorumsOf(scene, nodesOf(NODES)));
  const isHighlighted = (time: number): boolean =>
    recording.at(time).nodes.some(({ cells }) => cells.some((cell) => isTea(cell) && chosen.chosenAt(time)(cell)));
  expect([1000, 1400].map(isHighlighted)).toEqual([false, true]);
});

const voting = (node: string, ballot: string, text: string, durable = true) =>
  ({ node, cells: [{ at: 'value', vote: { ballot, text, durable } }] }) as unknown as NodeView;

test('a chosen value stays highlighted when its votes are replaced, and a value with one vote is not highlighted', () => {
  const views = [
    voting('a', '1.a', 'tea'),
    voting('b', '1.c', 'coffee', false),
    voting('c', '1.c', 'coffee'),
    voting('b', '1.c', 'coffee'),
    voting('b', '2.a', 'coffee'),
  ].map((view, at) => ({ at, view }));
  const chosen = new ChosenValueTracker({ views }, () => quorumsOf({ protocol: 'synod' }, ['a', 'b', 'c']));
  const [tea, , coffee] = views.map(({ view }) => view.cells[0]) as [CellView, CellView, CellView];
  expect([2, 3, 4].map((time) => [tea, coffee].map(chosen.chosenAt(time)))).toEqual([
    [false, false],
    [false, true],
    [false, true],
  ]);
});

const describeFor = (protocol: string, nodes: number, quorums?: Parameters<typeof quorumsOf>[0]['quorums']) =>
  describeQuorums(quorumsOf({ protocol, quorums }, nodesOf(nodes)));

test('quorums have a short description', () => {
  expect(describeFor('synod', 3)).toBe('any 2 of 3 are a quorum');
  expect(describeFor('synod', 4, { kind: 'counts', phase1: 4, phase2: 1 })).toBe(
    'a ballot needs the promises of all 4, a decision the votes of any 1 of 4',
  );
  expect(describeFor('multi-paxos', 4, { kind: 'grid', rows: 2 })).toBe(
    'a ballot needs the promises of a+c or b+d, a decision the votes of a+b or c+d',
  );
  expect(describeFor('fast-paxos', 5)).toBe('any 3 of 5 are a quorum; without the leader, any 4 of 5 must vote');
});

test.each([
  ['synod', { kind: 'counts', phase1: 2, phase2: 2 }, 'the phase-1 quorum a, b does not intersect the phase-2 quorum c, d'],
  ['synod', { kind: 'counts', phase1: 5, phase2: 2 }, 'it must be a whole number from 1 to 4'],
  ['synod', { kind: 'grid', rows: 3 }, '4 nodes do not fill 3 rows'],
  ['synod', { kind: 'grid', rows: 0 }, '4 nodes do not fill 0 rows'],
  ['fast-paxos', { kind: 'grid', rows: 2 }, 'fast-paxos has no quorums "grid" here'],
  ['fast-paxos', { kind: 'counts', phase1: 3, phase2: 2, fast: 2 }, 'must together be more than 8'],
  ['synod', 'all', 'no quorums undefined'],
])('%s refuses the quorums %j with an explanation', (protocol, quorums, why) => {
  expect(() => scenarioOf({ protocol, nodes: 4, seed: 1, quorums, acts: [] }, STAGES)).toThrow(why);
});

test.each([
  [{ phase1: 2, phase2: 2, fast: 4 }, 'the promises of a, b and the votes of c, d have no node in common; 2 promises and 2 votes must'],
  [{ phase1: 1, phase2: 1, fast: 4 }, '1 promise and 1 vote must'],
  [
    { phase1: 3, phase2: 2, fast: 2 },
    'the promises of a, b, c and the fast votes of c, d and a, b have no acceptor in common; 3 promises and twice the',
  ],
])('the refusal of %j is explained in terms of promises and votes', (numbers, explanation) => {
  let message = '';
  try {
    quorumsOf({ protocol: 'fast-paxos', quorums: { kind: 'counts', ...numbers } }, nodesOf(4));
  } catch (error) {
    message = describeRefusal(error as SynodError, 4);
  }
  expect(message).toContain(explanation);
  expect(message).not.toMatch(/phase/);
});
