import { ALL, type NarrowLink, type Step } from '../step.js';
import { type Act, one, someNode, type View } from './cluster-view.js';
import { healAll, restart } from './links.js';
import { ask, awaitedChange, command, members } from './member-changes.js';

/**
 * All disks are copied after a majority has continued without the other nodes, one of which received commands. Those nodes may have been
 * removed, and may have learned only that.
 */
export const copyStaleDisks: Act = (view) => {
  const { random, nodes, members: now, leaders, newcomers } = view;
  const [alone] = leaders.length > 0 && random.chance(500) ? leaders : [];
  const others = now.filter((node) => node !== alone);
  const goOn = random.shuffle(others).slice(0, Math.floor(now.length / 2) + 1);
  const [next] = goOn;
  if (next === undefined) return [];
  const learns: Step[] = [];
  const deaf = nodes
    .filter((node) => !goOn.includes(node))
    .map((to): NarrowLink => ({ from: ALL, to, frames: 0, beyond: 'lost', role: 'learner' }));
  if (random.chance(500)) learns.push({ do: 'connect', among: [[...nodes]], but: deaf }, { do: 'wait', ms: random.pick([12, 400]) });
  return [
    { do: 'connect', among: [goOn.toSorted()], but: [] },
    ...(alone === undefined ? [] : [ask(view, alone, 'command')]),
    ...(alone !== undefined || random.chance(500) ? [{ do: 'campaign', node: next, silence: 500, isolated: false } as const] : []),
    ...(newcomers !== undefined && random.chance(500) ? awaitedChange(members(view, next)) : [ask(view, next, 'command')]),
    ...learns,
    { do: 'restore', nodes: [...nodes] },
  ];
};

/** A machine is replaced, and then returns, because its data was copied or it was only presumed dead. */
export const replacedNodeReturns: Act = (view) => {
  const { random } = view;
  const { members: now } = view;
  const node = one(view, now);
  const [asked] = random.shuffle(now.filter((other) => other !== node));
  if (asked === undefined) return [];
  const replace: Step = {
    ...{ do: 'members', node: asked },
    ...{ add: [], remove: [], replace: [node], roles: {}, deadline: 600_000, waits: 5000 },
  };
  const replaced: Step[] = [
    { do: 'copy disk', node },
    { do: 'wait', ms: 400 },
    ...halfHeard(view, node),
    { do: 'lose disk', node },
    { do: 'wait', ms: random.pick([1, 1, 400]) },
    replace,
  ];
  const goesOn: Step[] = random.chance(300) ? [{ do: 'copy disk', node }, { do: 'wait', ms: 60_000 }, ask(view, someNode(view))] : [];
  const copies = random.shuffle([0, 1]).slice(0, random.between(1, 2));
  return [
    ...replaced,
    ...(random.chance(600) ? replaced : []),
    ...goesOn,
    ...copies.map((copy): Step => ({ do: 'roll back disk', node, copy })),
  ];
};

/** A machine is lost. Its replacement is requested before or after the new machine starts, whose clock may be slow. */
export const loseDisk: Act = (view) => {
  const { random } = view;
  const node = one(view, view.members);
  if (!view.newcomers) return [{ do: 'lose disk', node }];
  const [asked] = random.shuffle(view.members.filter((other) => other !== node));
  if (asked === undefined) return [];
  const replace: Step = {
    ...{ do: 'members', node: asked },
    ...{ add: [], remove: [], replace: [node], roles: {}, deadline: 600_000, waits: 5000 },
  };
  const isThere = random.chance(400);
  return [
    ...healAll(view),
    ...(random.chance(500) ? [{ ...ask(view, asked, 'command'), times: 12, apart: 1 } as const] : []),
    ...halfHeard(view, node),
    { do: 'lose disk', node, ...(!isThere && { gone: random.between(1, 600) }) },
    ...(random.chance(500) ? [{ do: 'slow', node, ms: 2000 } as const] : []),
    ...(isThere ? [{ do: 'wait', ms: random.pick([1, 400, 1500]) } as const] : []),
    replace,
  ];
};

/**
 * One kind of message from the node may be lost, so that other nodes could mistake the state of its previous machine for the current one.
 */
const halfHeard = ({ random, nodes, kinds }: View, node: string): readonly Step[] => {
  if (kinds.isEmpty || random.chance(600)) return [];
  return [{ do: 'connect', among: [[...nodes]], but: [{ from: node, to: ALL, frames: 0, beyond: 'lost', kind: kinds.any(random) }] }];
};

/**
 * A node misses a command, and so many commands on other keys that all other nodes restart from checkpoints. Then it is asked about the
 * first command.
 */
export const afterCheckpoints: Act = (view) => {
  const { random, nodes } = view;
  const node = one(view, nodes);
  const others = nodes.filter((other) => other !== node);
  const [asked] = random.shuffle(others);
  if (asked === undefined) return [];
  const much: Step = { do: 'call', node: asked, what: 'elsewhere', times: 45, apart: 1, deadline: 30_000 };
  return [
    ...healAll(view),
    ...nodes.map((each) => command(each)),
    { do: 'connect', among: [others], but: [] },
    command(asked),
    ...Array.from({ length: 6 }, () => much),
    { do: 'wait', ms: 400 },
    ...others.flatMap((other): Step[] => [...restart([other]), { do: 'wait', ms: 400 }]),
    { do: 'connect', among: [[...nodes]], but: [] },
    command(node),
  ];
};

/**
 * A node loses power just after an event, possibly before the event is durable. After the restart, its earlier messages must still be true.
 */
export const powerCutAfterEvent: Act = (view) => {
  const { random, nodes, moments } = view;
  const node = one(view, nodes);
  if (moments.isEmpty) return [];
  return [
    ask(view, someNode(view)),
    { do: 'until', moment: moments.draw(random), node, within: 1500 },
    { do: 'wait', ms: 1 },
    { do: 'crash', node, how: 'power cut' },
    { do: 'start', node },
    { do: 'wait', ms: 400 },
  ];
};
