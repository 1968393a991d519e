import { type Address, EVERY_NODE } from '../actor/address.js';
import type { Message } from '../actor/envelope.js';
import type { TracedEvent } from '../actor/tracer.js';
import { digestBytes } from '../encoding/digest.js';
import { between, type Delay, mostly } from './delay.js';
import { FrameArchive } from './frame-archive.js';
import { FrameInFlight } from './frame-in-flight.js';
import type { HeldFrame } from './held-frame.js';
import { Layers } from './layers.js';
import type { SeededRandom } from './seeded-random.js';
import { SimulatedTransport } from './simulated-transport.js';
import { SlabCopies } from './slab-copies.js';
import type { Trace } from './trace.js';
import type { ChildScheduler, VirtualScheduler } from './virtual-scheduler.js';

/** The delay and fault rates of the network. Probabilities are per mille. */
export interface NetworkConditions {
  /** The latency of a frame. Frames on a link arrive in order, unless they are reordered or duplicated. */
  readonly delay: Delay;
  /** The extra latency of a reordered or duplicate frame. */
  readonly late: Delay;
  readonly loss: number;
  readonly duplication: number;
  readonly reordering: number;
}

/** A network without loss, duplication or reordering. */
export const calm: NetworkConditions = { delay: between(0.1, 0.5), late: between(1, 5), loss: 0, duplication: 0, reordering: 0 };

/** An unreliable network. Duplicates may arrive up to ten seconds late, long after the protocol has moved on. */
export const rough: NetworkConditions = {
  delay: mostly(between(0.1, 5), 10, between(5, 50)),
  late: mostly(between(1, 50), 50, between(1000, 10_000)),
  loss: 20,
  duplication: 20,
  reordering: 50,
};

/** Frame counters by outcome. */
export interface NetworkCounts {
  sent: number;
  delivered: number;
  duplicated: number;
  /** Frames delivered again, long after they were sent. */
  replayed: number;
  /** Frames lost at random. */
  lost: number;
  /** Frames lost on a link that was cut. */
  cut: number;
  /** Frames dropped because the destination was not listening. */
  unheard: number;
  /** Frames refused by `send`, because they were too large or the link's queue was full. */
  overflowed: number;
}

/** A directed link between two nodes. */
export type Direction = readonly [from: string, to: string];

/** The state of one directed link. */
export interface Link {
  readonly conditions: Layers<NetworkConditions>;
  /** The effective conditions, with all layers applied. */
  now: NetworkConditions;
  /** The number of active cuts on the link. */
  cuts: number;
  /** The number of frames in flight. */
  queued: number;
  /** The arrival time in µs of the last in-order frame. */
  lastArrival: number;
  /** The link's gates: at most one for all frames, and one per message kind and role. */
  gates: readonly FrameLimit[];
}

/** The policy for a link's frames once the allowed number has passed: they are lost or held. */
export type HoldPolicy = 'lost' | 'held';

/** A message filter: matches messages of one kind, or messages that one role sends or receives. */
export interface MessageFilter {
  readonly kind?: string | undefined;
  readonly role?: string | undefined;
}

/** Limits the frames that contain a matching message. With an empty filter, it applies to all frames. */
interface FrameLimit extends MessageFilter {
  /** The number of frames that may still pass. */
  passes: number;
  readonly beyond: HoldPolicy;
}

const MAX_QUEUED_FRAMES = 4096;

/**
 * Carries frames between simulated nodes, with the losses and delays of `conditions`. Each direction is a separate link, and can be cut
 * independently. A frame in flight may outlive the process to which it was sent, and reach the node's next incarnation.
 */
export class SimulatedNetwork {
  readonly counts: NetworkCounts = { sent: 0, delivered: 0, duplicated: 0, replayed: 0, lost: 0, cut: 0, unheard: 0, overflowed: 0 };
  readonly #links = new Map<string, Map<string, Link>>();
  readonly #transports = new Map<string, SimulatedTransport<SimulatedNetwork>>();
  readonly #copies = new SlabCopies();
  #conditions: NetworkConditions;
  #archive: FrameArchive | undefined;
  /** The held frames, by link. */
  readonly #held = new Map<Link, FrameInFlight[]>();
  /** The number of calls to `heal`. */
  #healings = 0;
  /** True if transports offer `broadcast`, through a broker that forwards all frames in one total order. Set it before nodes boot. */
  hasBroker = false;

  constructor(
    private readonly scheduler: VirtualScheduler,
    private readonly random: SeededRandom,
    private readonly trace: Trace,
    conditions: NetworkConditions = calm,
    readonly maxFrameBytes = 4 << 20,
  ) {
    this.#conditions = conditions;
  }

  /** The base conditions of all links. They may be replaced at any time, which does not affect frames in flight. */
  get conditions(): NetworkConditions {
    return this.#conditions;
  }

  set conditions(conditions: NetworkConditions) {
    this.#conditions = conditions;
    for (const link of this.#all()) link.conditions.set(conditions);
  }

  /** Creates the transport for the incarnation of `node` that `life` schedules. It replaces the previous incarnation's transport. */
  transport(node: string, life: ChildScheduler): SimulatedTransport<SimulatedNetwork> {
    this.#transports.get(node)?.detach();
    const transport = new SimulatedTransport(this, node, life);
    this.#transports.set(node, transport);
    return transport;
  }

  /** Notifies all other nodes that their connections to `node` were lost. Frame delivery is unaffected. */
  lose(node: string): void {
    for (const [other, transport] of this.#transports) if (other !== node) transport.lose(node);
  }

  /** Degrades links beyond `conditions`, on top of earlier degradations. Returns a function that undoes it. */
  worsen(links: readonly Direction[], worse: (than: NetworkConditions) => NetworkConditions): () => void {
    const ends = links.map((link) => this.#changing(link, (conditions) => conditions.add(worse)));
    return () => {
      for (const [i, link] of links.entries()) this.#changing(link, () => ends[i]?.());
    };
  }

  /** Changes a link's conditions, and traces it if the link becomes degraded or recovers. */
  #changing<T>([from, to]: Direction, change: (conditions: Layers<NetworkConditions>) => T): T {
    const { conditions } = this.#link(from, to);
    const before = conditions.isChanged;
    const changed = change(conditions);
    if (conditions.isChanged !== before && this.trace.sink !== undefined) this.trace.tell(before ? 'ease' : 'worsen', from, { to });
    return changed;
  }

  /** Drops all frames from `from` to `to`, including frames in flight, until every `cut` is matched by a call to `mend`. */
  cut(from: string, to: string): void {
    if (this.#link(from, to).cuts++ === 0) this.trace.record('cut', from, to, undefined, { to });
  }

  mend(from: string, to: string): void {
    const link = this.#link(from, to);
    if (link.cuts > 0 && --link.cuts === 0) this.trace.record('mend', from, to, undefined, { to });
  }

  /**
   * Cuts links. Returns a function that restores them, except for links that have other active cuts. That function does nothing if `heal`
   * was called in the meantime.
   */
  sever(links: readonly Direction[]): () => void {
    for (const [from, to] of links) this.cut(from, to);
    const healings = this.#healings;
    let held = true;
    return () => {
      if (held && healings === this.#healings) for (const [from, to] of links) this.mend(from, to);
      held = false;
    };
  }

  /**
   * Cuts all links between nodes of different groups, in both directions. Nodes in no group still reach all nodes. Returns a function that
   * ends the partition.
   */
  partition(...groups: readonly (readonly string[])[]): () => void {
    const others = (group: readonly string[]): readonly string[] => groups.filter((other) => other !== group).flat();
    return this.sever(groups.flatMap((group) => group.flatMap((from) => others(group).map((to) => [from, to] as const))));
  }

  /**
   * Lets `frames` more frames pass on a link. Later frames are lost, or held until `release`. This replaces the earlier limits. With
   * `messageFilter`, only frames with a matching message count, and limits with other filters stay in effect; this requires a listener on the
   * `trace`.
   */
  narrow([from, to]: Direction, frames: number, beyond: HoldPolicy, messageFilter: MessageFilter = {}): void {
    const { kind, role } = messageFilter;
    const link = this.#link(from, to);
    const isForAll = kind === undefined && role === undefined;
    const others = isForAll ? [] : link.gates.filter((gate) => gate.kind !== kind || gate.role !== role);
    link.gates = frames === Number.POSITIVE_INFINITY ? others : [...others, { passes: frames, beyond, kind, role }];
    this.trace.record('narrow', from, to, frames, { to, frames, beyond, kind, about: role });
  }

  /** The held frames, link by link, in the order in which they were sent. */
  get held(): readonly HeldFrame[] {
    return [...this.#held.values()].flat();
  }

  /** Releases one of the `held` frames, which then has the normal latency. */
  letGo(frame: HeldFrame): void {
    const found = this.#noMoreHeld(frame);
    if (found !== undefined) this.#depart(found, this.scheduler.micros + Math.round(found.link.now.delay(this.random) * 1000));
  }

  /** Drops one of the `held` frames. */
  drop(frame: HeldFrame): void {
    if (this.#noMoreHeld(frame) !== undefined) this.counts.lost++;
  }

  #noMoreHeld(frame: HeldFrame): FrameInFlight | undefined {
    for (const [link, frames] of this.#held) {
      const found = frames.find((one) => one === frame);
      if (found === undefined) continue;
      this.#held.set(
        link,
        frames.filter((one) => one !== found),
      );
      return found;
    }
    return undefined;
  }

  /** The links that have held frames. */
  get holding(): readonly Direction[] {
    return [...this.#held.values()].flatMap(([first]) => (first === undefined ? [] : [[first.from, first.to] as const]));
  }

  /** Releases the held frames of a link. With `copies`, sends copies and keeps the originals held, so that they can arrive again. */
  release([from, to]: Direction, copies = false): void {
    const link = this.#link(from, to);
    const held = this.#held.get(link) ?? [];
    if (!copies) this.#held.delete(link);
    for (const frame of held) this.#depart(copies ? frame.copy() : frame, this.scheduler.micros);
  }

  /** Restores all links to `conditions`, removing all cuts, limits and degradations. Held frames are delivered immediately. */
  heal(): void {
    for (const link of this.#all()) link.gates = [];
    for (const direction of this.holding) this.release(direction);
    this.#healings++;
    for (const [from, links] of this.#links)
      for (const [to, link] of links) {
        this.#changing([from, to], (conditions) => conditions.clear());
        link.cuts = Math.min(link.cuts, 1);
        this.mend(from, to);
      }
  }

  /** Starts recording frames for `replay`. */
  remember(): void {
    this.#archive ??= new FrameArchive(this.random.split('archive'));
  }

  /** Delivers a randomly chosen recorded frame again. Returns false if there is none. */
  replay(random: SeededRandom): boolean {
    const frame = this.#archive?.pick(random);
    if (frame === undefined) return false;
    const { from, to, bytes, digest, messages } = frame;
    this.counts.replayed++;
    this.trace.record('replay', from, to, digest, { to });
    this.#depart(new FrameInFlight(this, this.#link(from, to), from, to, bytes, digest, messages), this.scheduler.micros);
    return true;
  }

  isCut(from: string, to: string): boolean {
    return (this.#links.get(from)?.get(to)?.cuts ?? 0) > 0;
  }

  /** Sends a frame on behalf of a transport; `to` may be `EVERY_NODE`. Returns false if the frame was dropped immediately. */
  send(from: string, to: string, bytes: Uint8Array): boolean {
    const { counts, random } = this;
    const messages = this.trace.frame(from, to);
    if (!this.#transports.has(to) && to !== EVERY_NODE) return false;
    const link = this.#link(from, to);
    const conditions = link.now;
    if (bytes.length > this.maxFrameBytes || link.queued >= MAX_QUEUED_FRAMES) {
      counts.overflowed++;
      return false;
    }
    const digest = digestBytes(bytes);
    counts.sent++;
    this.trace.mix('send', from, to, digest);
    this.#archive?.offer({ from, to, bytes, digest, messages });
    const arrival = (): number => this.scheduler.micros + Math.round(conditions.delay(random) * 1000);
    this.#carry(new FrameInFlight(this, link, from, to, bytes, digest, messages), arrival);
    return true;
  }

  /** Applies the link's cuts, gates, loss, reordering and duplication to a frame. `due` returns its normal arrival time. */
  #carry(frame: FrameInFlight, due: () => number): void {
    const { counts, random } = this;
    const { link, from, to, messages } = frame;
    const conditions = link.now;
    if (link.cuts > 0) {
      counts.cut++;
      return this.trace.lostAtOnce(from, to, messages, 'the link is cut');
    }
    const gate = link.gates.find((one) => isBefore(one, messages) && --one.passes < 0);
    if (gate !== undefined) {
      if (gate.beyond === 'held') return this.#hold(frame);
      counts.cut++;
      return this.trace.lostAtOnce(from, to, messages, 'the link is narrow');
    }
    if (random.chance(conditions.loss)) {
      counts.lost++;
      return this.trace.lostAtOnce(from, to, messages, 'lost');
    }
    const arrival = due();
    if (random.chance(conditions.reordering)) {
      this.#depart(frame, arrival + Math.round(conditions.late(random) * 1000));
    } else {
      link.lastArrival = Math.max(link.lastArrival, arrival);
      this.#depart(frame, link.lastArrival);
    }
    if (random.chance(conditions.duplication)) {
      counts.duplicated++;
      this.#depart(frame.copy(), arrival + Math.round(conditions.late(random) * 1000));
    }
  }

  #hold(frame: FrameInFlight): void {
    const held = this.#held.get(frame.link);
    if (held === undefined) this.#held.set(frame.link, [frame]);
    else held.push(frame);
    this.trace.holds?.(frame);
  }

  /** Forwards a frame from the broker to all nodes that receive broadcasts and are not cut off from its sender. */
  #handOn({ from, bytes, digest, messages }: FrameInFlight): void {
    for (const [to, { hears }] of this.#transports) {
      if (!hears) continue;
      const link = this.#link(this.isCut(from, to) ? from : EVERY_NODE, to);
      this.#carry(new FrameInFlight(this, link, from, to, bytes, digest, messages), () => this.scheduler.micros);
    }
  }

  #depart(frame: FrameInFlight, arrival: number): void {
    frame.link.queued++;
    this.trace.departed(frame.from, frame.to, frame.messages, arrival);
    this.scheduler.postAt(frame, arrival);
  }

  /** Handles a frame's arrival at its destination. */
  arrive(frame: FrameInFlight): void {
    const { link, from, to, bytes, digest, messages } = frame;
    const transport = this.#transports.get(to);
    if (frame.owner === undefined) {
      link.queued--;
      if (transport?.life.paused === true) {
        // The kernel buffers the frame, and the paused process sees it when it resumes.
        frame.owner = transport.life;
        this.scheduler.post(frame, 0);
        return;
      }
    }
    if (link.cuts > 0) {
      this.counts.cut++;
      this.trace.lost(from, to, messages, 'the link is cut');
    } else if (to === EVERY_NODE) {
      this.#handOn(frame);
    } else if (transport === undefined || !transport.listening) {
      this.counts.unheard++;
      this.trace.lost(from, to, messages, 'nobody listens');
    } else {
      if (digestBytes(bytes) !== digest) throw new Error(`${from} changed a frame to ${to} after handing it to send`);
      this.counts.delivered++;
      this.trace.mix('deliver', to, from, digest);
      transport.deliver(this.#copies.copy(bytes));
    }
  }

  #link(from: string, to: string): Link {
    let links = this.#links.get(from);
    if (links === undefined) this.#links.set(from, (links = new Map()));
    let link = links.get(to);
    if (link === undefined) links.set(to, (link = newLink(this.#conditions)));
    return link;
  }

  *#all(): Iterable<Link> {
    for (const links of this.#links.values()) yield* links.values();
  }
}

const newLink = (conditions: NetworkConditions): Link => {
  const layers = new Layers(conditions, (now) => {
    link.now = now;
  });
  const link: Link = { conditions: layers, now: conditions, cuts: 0, queued: 0, lastArrival: 0, gates: [] };
  return link;
};

const isBefore = ({ kind, role }: FrameLimit, messages: readonly TracedEvent[] = []): boolean => {
  if (kind === undefined && role === undefined) return true;
  return messages.some(
    ({ message, role: speaker, to }) =>
      (kind === undefined || (message as Message).kind === kind) &&
      (role === undefined || speaker === role || (to as Address).role === role),
  );
};
