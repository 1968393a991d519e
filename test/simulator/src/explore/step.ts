import { z } from 'zod';

const NODE = z.string().min(1);
const FRAMES = z.int().min(0);

/** The wildcard for all nodes. */
export const ALL = '*';

/**
 * A link restriction: only the next `frames` frames are delivered, and later ones are lost or held until they are released. `kind` limits
 * it to frames with such a message, and `role` to frames from or to that role. Either node may be `*`.
 */
const LINK = z.strictObject({
  from: NODE,
  to: NODE,
  frames: FRAMES,
  beyond: z.enum(['lost', 'held']),
  kind: z.string().optional(),
  role: z.string().optional(),
});
export type NarrowLink = z.infer<typeof LINK>;

const STEP = z.discriminatedUnion('do', [
  /** Connects only the nodes within each list. `but` restricts some of these links. */
  z.strictObject({ do: z.literal('connect'), among: z.array(z.array(NODE)), but: z.array(LINK) }),
  /** Delivers the frames held on this link. With `again`, they also stay held for another delivery. Either node may be `*`. */
  z.strictObject({ do: z.literal('release'), from: NODE, to: NODE, again: z.boolean() }),
  /**
   * `times` callers send a node a command, a command on another key (`elsewhere`), or another operation, usually a read. `apart` is the
   * time in ms between calls. The nodes in `besides` get the same calls at the same instants. `again` is the number of retries after an
   * unknown outcome, each after `pause` ms. `others` replaces `deadline` for every second caller.
   */
  z.strictObject({
    do: z.literal('call'),
    node: NODE,
    besides: z.array(NODE).optional(),
    what: z.enum(['command', 'elsewhere', 'other']),
    times: z.int().min(1),
    apart: z.number().min(0),
    deadline: z.number().positive(),
    again: z.int().positive().optional(),
    pause: z.number().positive().optional(),
    others: z.number().positive().optional(),
  }),
  z.strictObject({ do: z.literal('wait'), ms: z.number().min(0) }),
  /** Delays frames to the first of these nodes by `ms`, to the second by twice that, and so on, so that they reply one by one. */
  z.strictObject({ do: z.literal('delay'), nodes: z.array(NODE), ms: z.number().positive() }),
  /** Waits at most `within` ms for an event, at the given node or at any. The next step starts at that instant. */
  z.strictObject({ do: z.literal('until'), moment: z.string().min(1), node: NODE.optional(), within: z.number().positive() }),
  /** Waits at most `within` ms until a node has received this many messages from other nodes. The next step starts at that instant. */
  z.strictObject({ do: z.literal('receive'), node: NODE, messages: z.int().min(1), within: z.number().positive() }),
  /**
   * Forces an election. All links are down for `silence` ms. Then the clocks of the other nodes stall until this node leads, or until a
   * timeout. With `isolated`, its frames are lost once it leads. `late` holds either its frames once it leads (`words`), or the promises
   * for it.
   */
  z.strictObject({
    do: z.literal('campaign'),
    node: NODE,
    silence: z.number().min(0),
    isolated: z.boolean(),
    late: z.enum(['words', 'promises']).optional(),
  }),
  z.strictObject({ do: z.literal('pause'), node: NODE, ms: z.number().positive() }),
  /** Stalls the clock of a node. Its timers are late, but it still replies to messages. */
  z.strictObject({ do: z.literal('slow'), node: NODE, ms: z.number().positive() }),
  /** Sets the rate of a node's clock for `ms`, in per mille of the true rate. Only scripted walks use it. */
  z.strictObject({ do: z.literal('drift'), node: NODE, rate: z.int().positive(), ms: z.number().positive() }),
  /** Fills the queue of a node, so that it refuses all calls but otherwise keeps working. */
  z.strictObject({ do: z.literal('full'), node: NODE, ms: z.number().positive() }),
  /** Stops a node gracefully. */
  z.strictObject({ do: z.literal('stop'), node: NODE }),
  /** Restarts a node with the next program, or rolls it back to the previous one. */
  z.strictObject({ do: z.literal('replace program'), node: NODE }),
  /** Asks a node to upgrade to the newest format and version that all programs support. */
  z.strictObject({ do: z.literal('upgrade'), node: NODE }),
  /**
   * Starts and connects all nodes, except that the ones in `without` cannot receive, cannot send, or both. `node` must then serve within a
   * minute.
   */
  z.strictObject({ do: z.literal('serve'), node: NODE, without: z.array(NODE), how: z.enum(['deaf', 'mute', 'away']) }),
  z.strictObject({ do: z.literal('crash'), node: NODE, how: z.enum(['kill', 'power cut']) }),
  z.strictObject({ do: z.literal('start'), node: NODE }),
  /** Sets the offset of these machines' wall clocks. */
  z.strictObject({ do: z.literal('clock'), nodes: z.array(NODE), ms: z.number() }),
  /** Requests a membership change at a node, waits at most `waits` ms for it, and abandons it after `deadline`. */
  z.strictObject({
    do: z.literal('members'),
    node: NODE,
    add: z.array(NODE),
    remove: z.array(NODE),
    replace: z.array(NODE),
    /** The new roles of members. */
    roles: z.record(NODE, z.array(z.enum(['acceptor', 'leader', 'learner', 'proposer', '*']))),
    deadline: z.number().positive(),
    waits: z.number().min(0),
  }),
  /** Restarts a node with an empty disk, optionally after `gone` ms. */
  z.strictObject({ do: z.literal('lose disk'), node: NODE, gone: z.number().positive().optional() }),
  /** Stops a node, copies its disk, and restarts it. */
  z.strictObject({ do: z.literal('copy disk'), node: NODE }),
  /** Restarts a node on a copy of its disk, where 0 is the newest copy. All other nodes have recorded a later incarnation. */
  z.strictObject({ do: z.literal('roll back disk'), node: NODE, copy: z.int().min(0) }),
  /** Restores a new cluster from copies of these disks. */
  z.strictObject({ do: z.literal('restore'), nodes: z.array(NODE) }),
  /** Ends all faults. Every node must then answer, and pending membership changes must complete. */
  z.strictObject({ do: z.literal('heal') }),
]);

/** One coarse event in a walk: a fault, a request, or an operator's action. It is plain data. */
export type Step = z.infer<typeof STEP>;
export const STEPS = z.array(STEP);

const list = (names: readonly string[]): string =>
  names.length > 1 ? `${names.slice(0, -1).join(', ')} and ${names.at(-1)}` : `${names[0]}`;
/** Rounds sums such as 1.2000000000000002 to 1.2. */
const rounded = (count: number): number => Number(count.toFixed(3));
/** Formats a duration. */
export const span = (ms: number): string =>
  ms >= 60_000 ? `${rounded(ms / 60_000)} min` : ms >= 1000 ? `${rounded(ms / 1000)} s` : `${rounded(ms)} ms`;
const frames = (count: number): string => (count === 1 ? 'the next frame' : `the next ${count} frames`);

const describeLink = ({ from, to, frames: count, beyond, kind, role }: NarrowLink): string => {
  const [sender, receiver] = [from === ALL ? 'any node' : from, to === ALL ? 'any node' : to];
  const ofKind = kind === undefined ? '' : ` with ${JSON.stringify(kind)}`;
  const ofRole = role === undefined ? '' : ` for the ${role} role`;
  return `frames${ofKind}${ofRole} from ${sender} to ${receiver} are ${beyond}${count === 0 ? '' : ` after ${frames(count)}`}`;
};

const describeConnectivity = ({ among, but }: Extract<Step, { do: 'connect' }>): string => {
  const groups = among.filter(({ length }) => length > 1).map((group) => `${list(group)} are connected`);
  const whole = groups.length === 0 ? 'all links are down' : `only ${groups.join('; ')}`;
  return [whole, ...but.map(describeLink)].join('; ');
};

const describeCampaign = ({ isolated, late }: Extract<Step, { do: 'campaign' }>): string => {
  if (late === 'promises') return ', and its promises are held';
  if (late === 'words') return ', and its frames are held once it leads';
  return isolated ? ', and its frames are lost once it leads' : '';
};

const describeCalls = ({
  node,
  besides = [],
  what,
  times,
  apart,
  deadline,
  others,
  again,
  pause,
}: Extract<Step, { do: 'call' }>): string => {
  const wish = what === 'other' ? 'read' : 'command';
  const many = times === 1 ? `a ${wish}` : `${times} ${wish}s ${apart === 0 ? 'at once' : `${span(apart)} apart`}`;
  const asked = besides.length === 0 ? `${node} is` : `${list([node, ...besides])} are each`;
  const about = what === 'elsewhere' ? ' about something else' : '';
  return `${asked} asked for ${many}${about}, within ${span(deadline)}${others === undefined ? '' : ` or ${span(others)} in turn`}${again === undefined ? '' : `, and again${pause === undefined ? '' : ` ${span(pause)} later`} if the outcome is unknown`}`;
};

const describeChange = ({ node, add, remove, replace, roles, deadline, waits }: Extract<Step, { do: 'members' }>): string => {
  const wishes = [
    ...Object.entries({ add, remove, replace }).flatMap(([what, names]) => (names.length > 0 ? [`${what} ${list(names)}`] : [])),
    ...Object.entries(roles).map(([name, played]) => `let ${name} play ${list(played)}`),
  ];
  return `${node} is asked to ${wishes.join(', ')}, within ${span(deadline)}${waits > 0 ? `; up to ${span(waits)} pass until that is done` : ''}`;
};

const HOW = { deaf: 'cannot receive', mute: 'cannot send', away: 'can neither send nor receive' } as const;

/** Describes a step in English. */
export const describeStep = (step: Step): string => {
  switch (step.do) {
    case 'connect':
      return describeConnectivity(step);
    case 'release':
      return `the frames held from ${step.from === ALL ? 'any node' : step.from} to ${step.to === ALL ? 'any node' : step.to} arrive${step.again ? ', and stay held' : ''}`;
    case 'call':
      return describeCalls(step);
    case 'wait':
      return `${span(step.ms)} pass`;
    case 'delay':
      return `frames to ${list(step.nodes)} take ${step.nodes.map((_, i) => span((i + 1) * step.ms)).join(', ')} longer`;
    case 'until':
      return `time passes until ${step.node ?? 'a node'} does this: ${step.moment}; at most ${span(step.within)}`;
    case 'receive':
      return `${step.node} receives ${step.messages === 1 ? 'the next message' : `${step.messages} messages`} of others, within ${span(step.within)}`;
    case 'campaign': {
      const silence = step.silence > 0 ? `all links are down for ${span(step.silence)}; then ` : '';
      return `${silence}${step.node} campaigns${describeCampaign(step)}`;
    }
    case 'pause':
      return `${step.node} is paused for ${span(step.ms)}`;
    case 'slow':
      return `the clock of ${step.node} stalls for ${span(step.ms)}`;
    case 'drift':
      return `the clock of ${step.node} runs at ${step.rate / 10} % for ${span(step.ms)}`;
    case 'full':
      return `the queue of ${step.node} is full for ${span(step.ms)}`;
    case 'stop':
      return `${step.node} is stopped`;
    case 'replace program':
      return `${step.node} is stopped, and starts with another version of its program`;
    case 'upgrade':
      return `${step.node} is asked for an upgrade`;
    case 'serve':
      return `all run${step.without.length > 0 ? `; ${list(step.without)} ${HOW[step.how]}` : ''}; and ${step.node} is served within a minute`;
    case 'crash':
      return step.how === 'kill' ? `${step.node} is killed` : `the power of ${step.node} fails`;
    case 'start':
      return `${step.node} starts`;
    case 'clock':
      return step.ms === 0
        ? `the clocks of ${list(step.nodes)} are set right`
        : `the clocks of ${list(step.nodes)} go wrong by ${span(Math.abs(step.ms))}${step.ms < 0 ? ', back' : ''}`;
    case 'members':
      return describeChange(step);
    case 'lose disk':
      return `${step.node} loses its disk, and starts with an empty one${step.gone === undefined ? '' : ` after ${span(step.gone)}`}`;
    case 'copy disk':
      return `${step.node} dies, its disk is copied, and it starts again`;
    case 'roll back disk':
      return `${step.node} starts on a copy of its disk, ${step.copy === 0 ? 'the last one' : `${step.copy} before the last one`}`;
    case 'restore':
      return `copies of the disks of ${list(step.nodes)} are restored`;
    case 'heal':
      return 'all faults end, and every node answers';
  }
};
