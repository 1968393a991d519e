import { ALL, type Step } from '../step.js';
import { type Act, one, oneWhoMayLead, type Sight, some } from './cluster-view.js';
import { restart } from './links.js';
import { ask, command } from './member-changes.js';

/** So many that a majority is left. */
const few = (view: Sight, node: string): string[] => {
  const others = view.members.filter((other) => other !== node);
  return some(view, others, 1).slice(0, Math.floor((view.members.length - 1) / 2));
};

/** Some hear nobody, or are not heard, and are asked all the same: that must not keep the others from their work. */
export const goesOnWithout: Act = (view) => {
  const { random, nodes } = view;
  const node = one(view, nodes);
  const without = few(view, node);
  const how = random.pick(['deaf', 'deaf', 'mute', 'away'] as const);
  const [asked] = without;
  const serve: Step = { do: 'serve', node, without, how };
  if (asked === undefined || how === 'away') return [serve];
  const link = how === 'deaf' ? { from: ALL, to: asked } : { from: asked, to: ALL };
  return [
    { do: 'hear', among: [[...nodes]], but: [{ ...link, frames: 0, beyond: 'lost' }] },
    { ...command(asked), times: random.pick([1, 2]), apart: 1 },
    ...(random.chance(500) ? [{ do: 'pass', ms: random.pick([50, 400, 1500]) } as const] : []),
    serve,
  ];
};

/** ms for which the power is out. */
const OUTAGES = [60_000, 7_200_000] as const;

/** All machines are down for long, and then some come back. Deadlines must not be late by that. */
export const outage: Act = (view) => {
  const { random, nodes } = view;
  const begins = random.shuffle(nodes);
  const first = begins.slice(0, random.between(Math.floor(nodes.length / 2) + 1, nodes.length));
  return [
    command(one(view, nodes)),
    { do: 'pass', ms: 50 },
    ...nodes.map((node): Step => ({ do: 'crash', node, how: random.pick(['kill', 'power cut']) })),
    { do: 'pass', ms: random.pick(OUTAGES) },
    ...first.map((node): Step => ({ do: 'start', node })),
    { do: 'pass', ms: 1500 },
    ask(view, random.pick(first), 'command'),
  ];
};

/** Nodes get another program, one after the other, and some go back; perhaps somebody asks for an upgrade. */
export const otherPrograms: Act = (view) => {
  const { random, nodes } = view;
  return some(view, nodes, 1).flatMap((node): readonly Step[] => {
    const replaced: readonly Step[] = random.chance(500) ? [{ do: 'replace program', node }] : restart([node]);
    const stands: Step = { do: 'stand', node: oneWhoMayLead(view, nodes), silence: 500, unheard: false };
    return [
      ...replaced,
      ...(random.chance(400) ? [stands] : []),
      ...(random.chance(600) ? [ask(view, random.pick(nodes))] : []),
      ...(random.chance(100) ? [{ do: 'upgrade', node } as const] : []),
    ];
  });
};
