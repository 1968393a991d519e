import { ALL, type Step } from '../step.js';
import { type Act, enough, leaderCandidate, some } from './cluster-view.js';
import { linked } from './links.js';
import { ask, command, requestsFor } from './member-changes.js';

/** Some nodes are connected and elect one of them, which then receives commands. */
export const electAndSubmit: Act = (view) => {
  const { random, nodes } = view;
  const group = random.chance(850) ? enough(view) : some(view, nodes, 2);
  const node = leaderCandidate(view, group);
  const steps: Step[] = [
    linked(view, group, random.pick([0, 0, 1, 1, 2])),
    { do: 'campaign', node, silence: 500, isolated: random.chance(250) },
  ];
  if (random.chance(650)) steps.push(...requestsFor(view, random.chance(750) ? node : random.pick(group)));
  return steps;
};

/**
 * The proposals of a leader are lost, at one or two ballots. Other nodes lead, possibly until its callers time out. Then it leads again,
 * and recovers its own proposals.
 */
export const lostProposals: Act = (view) => {
  const { random, nodes, few } = view;
  const node = leaderCandidate(view, nodes);
  const others = nodes.filter((other) => other !== node);
  const next = leaderCandidate(view, others);
  const stands = (who: string): Step => ({ do: 'campaign', node: who, silence: 500, isolated: false });
  const asked = random.chance(700) ? node : random.pick(others);
  const deadline = random.pick([300, 300, 30_000]);
  const asks: Step = { do: 'call', node: asked, what: 'command', times: random.pick([1, few ? 2 : 12]), apart: 0, deadline };
  const late = { from: asked, to: node, frames: 0, beyond: 'held' } as const;
  return [
    stands(node),
    command(asked, 2000),
    { do: 'wait', ms: 400 },
    { do: 'connect', among: [[...nodes]], but: [{ from: node, to: ALL, frames: 0, beyond: 'lost', kind: 'accept' }] },
    asks,
    ...(random.chance(500) ? [stands(node), asks] : []),
    { do: 'connect', among: [others], but: asked === node ? [] : [{ from: asked, to: next, frames: 0, beyond: 'lost', kind: 'request' }] },
    stands(next),
    ...(random.chance(700) ? [{ do: 'wait', ms: 12_000 } as const, ask(view, next, 'other')] : []),
    { do: 'connect', among: [[...nodes]], but: asked === node ? [] : [{ ...late, kind: 'request' }] },
    stands(node),
    ...(asked === node ? [] : [{ do: 'wait', ms: 50 } as const, { do: 'release', from: asked, to: node, again: false } as const]),
  ];
};

/**
 * A leader crashes and restarts at once. Other nodes still consider it the leader, and it receives late messages from the previous leader.
 */
export const leaderRestarts: Act = (view) => {
  const { random, nodes } = view;
  const [old, node] = random.shuffle(nodes) as [string, string];
  const all = [[...nodes]];
  return [
    { do: 'campaign', node: old, silence: 500, isolated: false },
    { do: 'connect', among: all, but: [{ from: old, to: node, frames: 0, beyond: 'held' }] },
    { do: 'wait', ms: random.pick([50, 400]) },
    { do: 'campaign', node, silence: 500, isolated: false },
    { do: 'connect', among: all, but: [] },
    ...(random.chance(500) ? [{ do: 'wait', ms: 50 } as const] : []),
    { do: 'crash', node, how: 'kill' },
    { do: 'start', node },
    { do: 'release', from: old, to: node, again: false },
    ask(view, random.pick(nodes)),
  ];
};

/** After an idle period, a node that has just restarted becomes leader, and depends on the state that other nodes report. */
export const restartedNodeLeads: Act = (view) => {
  const { random, nodes, leaders } = view;
  const node = random.pick(nodes.filter((other) => !leaders.includes(other)));
  if (node === undefined) return [];
  const others = nodes.filter((other) => other !== node && !leaders.includes(other));
  return [
    { do: 'wait', ms: 12_000 },
    { do: 'crash', node, how: 'kill' },
    { do: 'start', node },
    { do: 'wait', ms: random.pick([1, 50, 400]) },
    { do: 'connect', among: [[node, ...others].toSorted()], but: [] },
    { do: 'campaign', node, silence: 500, isolated: false },
    ask(view, node, 'command'),
  ];
};
