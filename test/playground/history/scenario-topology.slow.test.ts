import { clusterOf, inCircle, nodesOf, Recording, ScenarioRunner, STAGES, scenarioOf, stageOf } from '@synod/playground/history';
import { expect, test } from 'vitest';

const apart = (protocol: string, nodes: number) => ({ protocol, nodes, seed: 1, roles: 'apart', acts: [] }) as const;

const CLUSTERS = STAGES.filter(({ fixedQuorums }) => fixedQuorums === undefined).flatMap(({ name }) =>
  [5, 7].map((nodes) => [name, nodes] as const),
);

test.each(CLUSTERS)('%s decides with separate roles on %i nodes', (protocol, nodes) => {
  const scene = scenarioOf({ ...apart(protocol, nodes), acts: [{ at: 1000, do: 'propose', node: 'a', text: 'tea' }] }, STAGES);
  const recording = new Recording(nodesOf(nodes));
  recording.add(new ScenarioRunner(scene, stageOf(protocol)).run(1400));
  expect(recording.violation).toBeUndefined();
  expect(recording.lines.some(({ text }) => /client at a: tea is/.test(text))).toBe(true);
});

test('proposers are drawn on the left, learners on the right, and acceptors between them', () => {
  const cluster = clusterOf(apart('multi-paxos', 7));
  expect(cluster.nodes.map((node) => cluster.roles(node).join('+'))).toEqual([
    ...['proposer+leader', 'proposer+leader'],
    ...['acceptor', 'acceptor', 'acceptor'],
    ...['learner', 'learner'],
  ]);
  expect(inCircle(cluster.nodes, cluster).join('')).toBe('cfgedab');
  expect(inCircle(nodesOf(4), clusterOf({ protocol: 'multi-paxos', nodes: 3 })).join('')).toBe('abcd');
});

test('too few nodes for separate roles, and unknown roles, are refused with an explanation', () => {
  expect(() => scenarioOf(apart('synod', 4), STAGES)).toThrow('separate roles need at least 5 nodes');
  expect(() => scenarioOf({ ...apart('multi-paxos', 5), acts: [{ at: 1, do: 'add' }] }, STAGES)).toThrow(
    'cannot change the members when roles are separate',
  );
  expect(() => scenarioOf({ ...apart('synod', 5), roles: 'mixed' }, STAGES)).toThrow('unknown role layout "mixed"');
});
