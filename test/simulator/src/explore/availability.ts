import type { SimulatedCluster } from '@synod/core/simulation';
import type { Hearing } from './connectivity.js';
import type { Operator } from './operator.js';
import { ALL, type NarrowLink, type Step } from './step.js';

/** Whoever hears a majority is served within so many ms. */
const SERVED = 60_000;
/** ms that a caller waits before he asks again. */
const PATIENCE = 5000;

/** Serves: whoever hears a majority is served, whatever the others miss. False if these others are needed. */
export const serves = (
  { world, clients }: SimulatedCluster<unknown>,
  hearing: Hearing,
  operator: Operator,
  { node, without, how }: Extract<Step, { do: 'serve' }>,
): boolean => {
  if (without.includes(node) || !operator.canGoOnWithout(without)) return false;
  const others = hearing.nodes.filter((id) => !without.includes(id));
  for (const id of others) if (!world.host(id).up) world.restart(id);
  const narrow = (from: string, to: string): NarrowLink => ({ from, to, frames: 0, beyond: 'lost' });
  const but = how === 'away' ? [] : without.map((id) => (how === 'deaf' ? narrow(ALL, id) : narrow(id, ALL)));
  hearing.hear({ do: 'hear', among: [how === 'away' ? others : [...hearing.nodes]], but });
  const asked: string[] = [];
  const answers = () => clients.operations.filter(({ id }) => asked.includes(id));
  const isServed = (): boolean => {
    const last = answers().at(-1);
    if (last?.outcome === 'done') return true;
    if (last?.outcome !== 'pending' && world.host(node).up) asked.push(clients.ask(node, undefined, { deadline: PATIENCE, retries: 0 }));
    return false;
  };
  if (world.runUntil(isServed, SERVED, 50)) return true;
  const said = answers().map(({ outcome, reason }) => `  ${outcome}: ${reason}`);
  world.report(
    'Serves',
    [`${node} is not served for a minute in which only ${without.join(', ') || 'nobody'} was missing`, ...said.slice(-2)].join('\n'),
  );
  world.runFor(0);
  return true;
};
