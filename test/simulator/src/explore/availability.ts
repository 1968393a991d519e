import type { SimulatedCluster } from '../../../../packages/core/dist/simulation/simulated-cluster.js';
import type { Connectivity } from './connectivity.js';
import type { Operator } from './operator.js';
import { ALL, type NarrowLink, type Step } from './step.js';

/** A node that is connected to a majority must serve within this many ms. */
const SERVICE_TIMEOUT_MS = 60_000;
/** The time in ms that a caller waits before it retries. */
const CALL_TIMEOUT_MS = 5000;

/**
 * Serves: a node that is connected to a majority serves its callers, even if the other nodes are cut off. Returns false if the step is
 * skipped because those nodes are needed.
 */
export const serves = (
  { world, clients }: SimulatedCluster<unknown>,
  connectivity: Connectivity,
  operator: Operator,
  { node, without, how }: Extract<Step, { do: 'serve' }>,
): boolean => {
  if (without.includes(node) || !operator.canGoOnWithout(without)) return false;
  const others = connectivity.nodes.filter((id) => !without.includes(id));
  for (const id of others) if (!world.host(id).up) world.restart(id);
  const narrow = (from: string, to: string): NarrowLink => ({ from, to, frames: 0, beyond: 'lost' });
  const but = how === 'away' ? [] : without.map((id) => (how === 'deaf' ? narrow(ALL, id) : narrow(id, ALL)));
  connectivity.replace({ do: 'connect', among: [how === 'away' ? others : [...connectivity.nodes]], but });
  const asked: string[] = [];
  const answers = () => clients.operations.filter(({ id }) => asked.includes(id));
  const isServed = (): boolean => {
    const last = answers().at(-1);
    if (last?.outcome === 'done') return true;
    if (last?.outcome !== 'pending' && world.host(node).up)
      asked.push(clients.invokeOnce(node, undefined, { deadline: CALL_TIMEOUT_MS, retries: 0 }));
    return false;
  };
  if (world.runUntil(isServed, SERVICE_TIMEOUT_MS, 50)) return true;
  const outcomes = answers().map(({ outcome, reason }) => `  ${outcome}: ${reason}`);
  world.report(
    'Serves',
    [`${node} is not served for a minute in which only ${without.join(', ') || 'no node'} was missing`, ...outcomes.slice(-2)].join('\n'),
  );
  world.runFor(0);
  return true;
};
