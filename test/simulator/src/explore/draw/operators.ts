import { ALL, type Step } from '../step.js';
import { type Act, type ClusterView, leaderCandidate, one, some } from './cluster-view.js';
import { restart } from './links.js';
import { ask, command } from './member-changes.js';

/** Draws a minority of the nodes. */
const few = (view: ClusterView, node: string): string[] => {
  const others = view.members.filter((other) => other !== node);
  return some(view, others, 1).slice(0, Math.floor((view.members.length - 1) / 2));
};

/** Some nodes cannot receive or cannot send, and still get requests. They must not block the other nodes. */
export const serveWithout: Act = (view) => {
  const { random, nodes } = view;
  const node = one(view, nodes);
  const without = few(view, node);
  const how = random.pick(['deaf', 'deaf', 'mute', 'away'] as const);
  const [asked] = without;
  const serve: Step = { do: 'serve', node, without, how };
  if (asked === undefined || how === 'away') return [serve];
  const link = how === 'deaf' ? { from: ALL, to: asked } : { from: asked, to: ALL };
  return [
    { do: 'connect', among: [[...nodes]], but: [{ ...link, frames: 0, beyond: 'lost' }] },
    { ...command(asked), times: random.pick([1, 2]), apart: 1 },
    ...(random.chance(500) ? [{ do: 'wait', ms: random.pick([50, 400, 1500]) } as const] : []),
    serve,
  ];
};

/** The lengths of a power outage, in ms. */
const OUTAGES_MS = [60_000, 7_200_000] as const;

/** All machines are down for a long time, and then some restart. The outage must not postpone deadlines. */
export const outage: Act = (view) => {
  const { random, nodes } = view;
  const begins = random.shuffle(nodes);
  const first = begins.slice(0, random.between(Math.floor(nodes.length / 2) + 1, nodes.length));
  return [
    command(one(view, nodes)),
    { do: 'wait', ms: 50 },
    ...nodes.map((node): Step => ({ do: 'crash', node, how: random.pick(['kill', 'power cut']) })),
    { do: 'wait', ms: random.pick(OUTAGES_MS) },
    ...first.map((node): Step => ({ do: 'start', node })),
    { do: 'wait', ms: 1500 },
    ask(view, random.pick(first), 'command'),
  ];
};

/** Nodes switch to another program one by one, and some roll back. An upgrade may be requested. */
export const rollingUpgrade: Act = (view) => {
  const { random, nodes } = view;
  return some(view, nodes, 1).flatMap((node): readonly Step[] => {
    const replaced: readonly Step[] = random.chance(500) ? [{ do: 'replace program', node }] : restart([node]);
    const stands: Step = { do: 'campaign', node: leaderCandidate(view, nodes), silence: 500, isolated: false };
    return [
      ...replaced,
      ...(random.chance(400) ? [stands] : []),
      ...(random.chance(600) ? [ask(view, random.pick(nodes))] : []),
      ...(random.chance(100) ? [{ do: 'upgrade', node } as const] : []),
    ];
  });
};
