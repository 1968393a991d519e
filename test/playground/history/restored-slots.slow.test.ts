import { type Act, nodesOf, Recording, ScenarioRunner, stageOf } from '@synod/playground/history';
import { isRestored } from '@synod/playground/page/log-slots';
import { expect, test } from 'vitest';

const ACTS: readonly Act[] = [
  { at: 1000, do: 'kill', node: 'b' },
  { at: 1100, do: 'propose', node: 'a', text: 'tea' },
  { at: 2200, do: 'propose', node: 'a', text: 'milk' },
  { at: 3000, do: 'start', node: 'b' },
  { at: 4000, do: 'propose', node: 'a', text: 'sugar' },
  { at: 5000, do: 'kill', node: 'b' },
  { at: 5100, do: 'start', node: 'b' },
  { at: 6000, do: 'propose', node: 'a', text: 'lemon' },
];

test.each(['multi-paxos', 'fast-paxos', 'speculative-paxos'])(
  'in %s, a node that has caught up and restarted shows each earlier slot as executed or restored',
  (protocol) => {
    const recording = new Recording(nodesOf(3));
    recording.add(new ScenarioRunner({ protocol, nodes: 3, seed: 1, acts: ACTS }, stageOf(protocol)).run(7500));
    const [, b = { cells: [] }] = recording.at(7500).nodes;
    const executed = b.cells.filter(({ isExecuted }) => isExecuted);
    expect(executed.at(-1)?.chosen).toBe('lemon');
    const slots = Array.from({ length: Number(executed.at(-1)?.at) }, (_, slot) => String(slot));
    expect(slots.filter((slot) => !isRestored(b, slot) && !executed.some(({ at }) => at === slot))).toEqual([]);
  },
);
