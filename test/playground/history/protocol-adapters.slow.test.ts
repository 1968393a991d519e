import { type NodeView, nodesOf, Recording, ScenarioRunner, STAGES, scenarioOf, stageOf } from '@synod/playground/history';
import { expect, test } from 'vitest';

/** The time by which every protocol has decided both proposals. */
const DONE_MS = 2500;

const textsOf = ({ cells }: NodeView): readonly (string | undefined)[] => cells.map(({ chosen, vote }) => chosen ?? vote?.text);

test('the protocols of all packages are found in a fixed order, with unique names', () => {
  const names = STAGES.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect(names.slice(0, 2)).toEqual(['synod', 'multi-paxos']);
  expect(names).toContain('speculative-paxos');
  const places = STAGES.map(({ place = Number.POSITIVE_INFINITY }) => place);
  expect(places).toEqual([...places].sort((a, b) => a - b));
});

test.each(STAGES.map(({ name }) => name))('every node shows the value that %s has decided, even after a crash', (protocol) => {
  const scene = scenarioOf(
    {
      protocol,
      nodes: 3,
      seed: 1,
      acts: [
        { at: 800, do: 'propose', node: 'a', text: 'tea' },
        { at: 1000, do: 'kill', node: 'c' },
        { at: 1100, do: 'start', node: 'c' },
        { at: 1800, do: 'propose', node: 'b', text: 'tea' },
      ],
    },
    STAGES,
  );
  const recording = new Recording(nodesOf(3));
  recording.add(new ScenarioRunner(scene, stageOf(protocol)).run(DONE_MS));
  expect(recording.violation).toBeUndefined();
  const { nodes } = recording.at(DONE_MS);
  for (const node of nodes) expect(textsOf(node)).toContain('tea');
  expect(recording.lines.filter(({ text }) => /client at [ab]: tea is/.test(text)).length).toBe(2);
});
