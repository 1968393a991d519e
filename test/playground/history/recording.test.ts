import { nodesOf, Recording, ScenarioRunner, STAGES, scenarioOf, stageOf } from '@synod/playground/history';
import { expect, test } from 'vitest';

const NODES = 3;
const scene = scenarioOf(
  {
    protocol: 'multi-paxos',
    nodes: NODES,
    seed: 1,
    acts: [
      { at: 700, do: 'slow', from: 'a', to: 'b', ms: 300 },
      { at: 700, do: 'lose', from: 'b', to: 'c', perMille: 500 },
      { at: 800, do: 'propose', node: 'a', text: 'tea' },
      { at: 900, do: 'kill', node: 'c' },
    ],
  },
  STAGES,
);
const update = new ScenarioRunner(scene, stageOf(scene.protocol)).run(1500);
const recording = new Recording(nodesOf(NODES));
recording.add(update);

const MOMENTS = Array.from({ length: 301 }, (_, i) => 5 * i);

test('each moment has the messages in flight, and the latest view of each node', () => {
  const lost = new Map(update.lost.map(({ id, at }) => [id, at]));
  for (const time of MOMENTS) {
    const { flights, nodes } = recording.at(time);
    const seen = update.flights.filter(
      ({ id, leaves, arrives }) => leaves <= time && time < (lost.has(id) ? (lost.get(id) as number) + 15 : arrives),
    );
    expect(flights.map(({ id }) => id)).toEqual(seen.map(({ id }) => id));
    const newest = nodesOf(NODES).map((node) => update.nodes.findLast(({ at, view }) => view.node === node && at <= time)?.view);
    expect(nodes).toEqual(newest.filter((view) => view !== undefined));
  }
});

test('the views of the nodes are the same object until a node changes', () => {
  expect(recording.at(1400).nodes).toBe(recording.at(1400.001).nodes);
});

test('`nextChangeAfter` returns the time of the next node change or non-routine message', () => {
  const important = update.flights.filter(({ isRoutine }) => !isRoutine).flatMap(({ leaves, arrives }) => [leaves, arrives]);
  const changes = [...important, ...update.nodes.map(({ at }) => at)].sort((a, b) => a - b);
  for (const time of MOMENTS) expect(recording.nextChangeAfter(time)).toBe(changes.find((at) => at > time) ?? Number.POSITIVE_INFINITY);
});

test('a node that is suspended again stays suspended until the second pause ends', () => {
  const acts = [500, 700].map((at) => ({ at, do: 'pause', node: 'a', ms: 600 }) as const);
  const recording = new Recording(nodesOf(3));
  recording.add(new ScenarioRunner(scenarioOf({ protocol: 'synod', nodes: 3, seed: 1, acts }, STAGES), stageOf('synod')).run(2000));
  expect([1200, 1400].map((time) => recording.at(time).nodes[0]?.state)).toEqual(['paused', 'up']);
});
