import { type Address, EVERY_NODE } from '../actor/address.js';
import type { Message } from '../actor/envelope.js';
import type { TracedEvent } from '../actor/tracer.js';
import { digestBytes } from '../encoding/digest.js';
import { between, mostly } from './delay-distributions.js';
import { FrameInFlight } from './frame-in-flight.js';
import type { HeldFrame } from './held-frame.js';
import { LayeredValue } from './layered-value.js';
import { type Bandwidth, LinkQueue } from './link-queue.js';
import type { FrameLimit, HoldPolicy, Link, MessageFilter, NetworkConditions } from './network-link-types.js';
import { ReplayFrameSample } from './replay-frame-sample.js';
import type { SeededRandom } from './seeded-random.js';
import { SimulatedTransport } from './simulated-transport.js';
import { SlabAllocator } from './slab-allocator.js';
import type { Trace } from './trace.js';
import type { ChildScheduler, VirtualScheduler } from './virtual-scheduler.js';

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
  /** The number of old frames that `replay` delivered again, long after they were sent. */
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

const MAX_QUEUED_FRAMES = 4096;

/**
 * Carries frames between simulated nodes, with the losses and delays of `conditions`. Each direction is a separate link, and can be cut
 * independently. A frame in flight may outlive the process to which it was sent, and reach the node's next incarnation.
 */
export class SimulatedNetwork {
  readonly counts: NetworkCounts = { sent: 0, delivered: 0, duplicated: 0, replayed: 0, lost: 0, cut: 0, unheard: 0, overflowed: 0 };
  readonly #links = new Map<string, Map<string, Link>>();
  readonly #transports = new Map<string, SimulatedTransport<SimulatedNetwork>>();
  readonly #copies = new SlabAllocator();
  #conditions: NetworkConditions;
  #replaySample: ReplayFrameSample | undefined;
  /** The held frames, by link. */
  readonly #held = new Map<Link, FrameInFlight[]>();
  /**
   * The number of calls to `heal`. The function that undoes a link fault does nothing if this has changed, because `heal` has already
   * restored the links.
   */
  #healCount = 0;
  /** True if transports offer `broadcast`, through a broker that forwards all frames in one total order. Set it before nodes boot. */
  hasBroker = false;
  /** Returns the bandwidth of a link, which `heal` does not change. By default, and for undefined, it is unlimited. */
  bandwidthOf: ((from: string, to: string) => Bandwidth | undefined) | undefined;
  /** The total size of the frames that `counts.sent` counts. */
  sentBytes = 0;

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
    for (const link of this.#allLinks()) link.conditions.set(conditions);
  }

  /** Creates the transport for the incarnation of `node` that runs on `scheduler`. It replaces the previous incarnation's transport. */
  transport(node: string, scheduler: ChildScheduler): SimulatedTransport<SimulatedNetwork> {
    this.#transports.get(node)?.detach();
    const transport = new SimulatedTransport(this, node, scheduler);
    this.#transports.set(node, transport);
    return transport;
  }

  /** Notifies `peer`, or by default all other nodes, that the connection to `node` was lost. Frame delivery is unaffected. */
  reportDisconnected(node: string, peer?: string): void {
    for (const [other, transport] of this.#transports) if (other !== node && other === (peer ?? other)) transport.lose(node);
  }

  /**
   * Makes `links` worse than the network's base conditions, by applying `worse` on top of any earlier degradations. Returns a function that
   * removes this degradation.
   */
  degradeLinks(links: readonly Direction[], worse: (base: NetworkConditions) => NetworkConditions): () => void {
    const ends = links.map((link) => this.#changeConditions(link, (conditions) => conditions.add(worse)));
    return () => {
      for (const [i, link] of links.entries()) this.#changeConditions(link, () => ends[i]?.());
    };
  }

  /** Applies `change` to a link's delay and fault rates. Emits a trace event if the link goes from normal to degraded, or back. */
  #changeConditions<T>([from, to]: Direction, change: (conditions: LayeredValue<NetworkConditions>) => T): T {
    const { conditions } = this.#link(from, to);
    const before = conditions.isChanged;
    const changed = change(conditions);
    if (conditions.isChanged !== before && this.trace.sink !== undefined) this.trace.emitUnhashed(before ? 'ease' : 'worsen', from, { to });
    return changed;
  }

  /** Drops all frames from `from` to `to`, including frames in flight, until every `cut` is matched by a call to `restoreLink`. */
  cut(from: string, to: string): void {
    if (this.#link(from, to).cuts++ === 0) this.trace.record('cut', from, to, undefined, { to });
  }

  restoreLink(from: string, to: string): void {
    const link = this.#link(from, to);
    if (link.cuts > 0 && --link.cuts === 0) this.trace.record('mend', from, to, undefined, { to });
  }

  /**
   * Cuts links. Returns a function that restores them, except for links that have other active cuts. That function does nothing if `heal`
   * was called in the meantime.
   */
  sever(links: readonly Direction[]): () => void {
    for (const [from, to] of links) this.cut(from, to);
    const healCount = this.#healCount;
    let isActive = true;
    return () => {
      if (isActive && healCount === this.#healCount) for (const [from, to] of links) this.restoreLink(from, to);
      isActive = false;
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
   * Lets only `frames` more frames pass on a link, replacing its earlier limits. Later frames are lost, or held until `release`. With
   * `messageFilter`, the limit applies only to frames that contain a matching message, and limits with other filters stay in effect. A
   * filter works only if the `trace` has a listener.
   */
  limitFrames([from, to]: Direction, frames: number, beyond: HoldPolicy, messageFilter: MessageFilter = {}): void {
    const { kind, role } = messageFilter;
    const link = this.#link(from, to);
    const isForAll = kind === undefined && role === undefined;
    const others = isForAll ? [] : link.gates.filter((gate) => gate.kind !== kind || gate.role !== role);
    link.gates = frames === Number.POSITIVE_INFINITY ? others : [...others, { passes: frames, beyond, kind, role }];
    this.trace.record('narrow', from, to, frames, { to, frames, beyond, kind, about: role });
  }

  /**
   * The frames that the network is holding back because they exceeded a link's frame limit (`limitFrames`), link by link, in send order.
   */
  get held(): readonly HeldFrame[] {
    return [...this.#held.values()].flat();
  }

  /** Releases one of the `held` frames, which then has the normal latency. */
  releaseHeldFrame(frame: HeldFrame): void {
    const found = this.#takeHeld(frame);
    if (found !== undefined) this.#depart(found, this.scheduler.micros + Math.round(found.link.conditions.value.delay(this.random) * 1000));
  }

  /** Drops one of the `held` frames. */
  drop(frame: HeldFrame): void {
    if (this.#takeHeld(frame) !== undefined) this.counts.lost++;
  }

  #takeHeld(frame: HeldFrame): FrameInFlight | undefined {
    for (const frames of this.#held.values()) {
      const index = frames.indexOf(frame as FrameInFlight);
      if (index >= 0) return frames.splice(index, 1)[0];
    }
    return undefined;
  }

  /** The links on which frames are being held back because they exceeded a frame limit (`limitFrames`). */
  get holding(): readonly Direction[] {
    return [...this.#held.values()].flatMap(([first]) => (first === undefined ? [] : [[first.from, first.to] as const]));
  }

  /**
   * Sends the frames that a link's frame limit (`limitFrames`) has held back. With `copies`, sends copies and keeps holding the originals,
   * so that they can arrive again.
   */
  release([from, to]: Direction, copies = false): void {
    const link = this.#link(from, to);
    const held = this.#held.get(link) ?? [];
    if (!copies) this.#held.delete(link);
    for (const frame of held) this.#depart(copies ? frame.copy() : frame, this.scheduler.micros);
  }

  /** Restores all links to `conditions`, removing all cuts, limits and degradations. Held frames are delivered immediately. */
  heal(): void {
    for (const link of this.#allLinks()) link.gates = [];
    for (const direction of this.holding) this.release(direction);
    this.#healCount++;
    for (const [from, links] of this.#links)
      for (const [to, link] of links) {
        this.#changeConditions([from, to], (conditions) => conditions.clear());
        link.cuts = Math.min(link.cuts, 1);
        this.restoreLink(from, to);
      }
  }

  /** Starts recording frames for `replay`. */
  recordForReplay(): void {
    this.#replaySample ??= new ReplayFrameSample(this.random.split('archive'));
  }

  /** Delivers a randomly chosen recorded frame again. Returns false if there is none. */
  replay(random: SeededRandom): boolean {
    const frame = this.#replaySample?.pick(random);
    if (frame === undefined) return false;
    const { from, to, digest } = frame;
    this.counts.replayed++;
    this.trace.record('replay', from, to, digest, { to });
    this.#depart(frame.copy(), this.scheduler.micros);
    return true;
  }

  isCut(from: string, to: string): boolean {
    return (this.#links.get(from)?.get(to)?.cuts ?? 0) > 0;
  }

  /** Sends a frame on behalf of a transport; `to` may be `EVERY_NODE`. Returns false if the frame was dropped immediately. */
  send(from: string, to: string, bytes: Uint8Array): boolean {
    const { counts, random } = this;
    const messages = this.trace.messagesInFrame(from, to);
    if (!this.#transports.has(to) && to !== EVERY_NODE) return false;
    const link = this.#link(from, to);
    if (bytes.length > this.maxFrameBytes || link.queued >= MAX_QUEUED_FRAMES || link.sendQueue?.hasRoomFor(bytes.length) === false) {
      counts.overflowed++;
      return false;
    }
    const digest = digestBytes(bytes);
    counts.sent++;
    this.sentBytes += bytes.length;
    this.trace.mix('send', from, to, digest);
    const frame = new FrameInFlight(this, link, from, to, bytes, digest, messages);
    this.#replaySample?.offer(frame);
    const sender = this.#transports.get(from)?.processScheduler;
    const bandwidth = this.bandwidthOf?.(from, to);
    const transmit = (waitMs = 0): void =>
      this.#transmit(frame, () => this.scheduler.micros + Math.round((waitMs + link.conditions.value.delay(random)) * 1000));
    if (bandwidth === undefined) transmit(sender?.busyMs);
    else (link.sendQueue ??= new LinkQueue(this.scheduler)).push(bytes.length, bandwidth, sender, transmit);
    return true;
  }

  /**
   * Puts a frame on its link, applying the link's cuts, frame limits, loss, reordering and duplication. `due` returns its normal arrival
   * time.
   */
  #transmit(frame: FrameInFlight, due: () => number): void {
    const { counts, random } = this;
    const { link, from, to, messages } = frame;
    const conditions = link.conditions.value;
    if (link.cuts > 0) {
      counts.cut++;
      return this.trace.lostAtOnce(from, to, messages, 'the link is cut');
    }
    const gate = link.gates.find((one) => matchesLimit(one, messages) && --one.passes < 0);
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
    this.#held.getOrInsert(frame.link, []).push(frame);
    this.trace.holds?.(frame);
  }

  /** Forwards a broadcast from the simulated broker to every subscribed node whose link from the original sender is not cut. */
  #forwardBroadcast({ from, bytes, digest, messages }: FrameInFlight): void {
    for (const [to, { receivesBroadcasts }] of this.#transports) {
      if (!receivesBroadcasts) continue;
      const link = this.#link(this.isCut(from, to) ? from : EVERY_NODE, to);
      this.#transmit(new FrameInFlight(this, link, from, to, bytes, digest, messages), () => this.scheduler.micros);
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
      if (transport?.processScheduler.paused === true) {
        // The destination process is paused, so deliver the frame when it resumes, as if the kernel had buffered it.
        frame.owner = transport.processScheduler;
        this.scheduler.post(frame, 0);
        return;
      }
    }
    if (link.cuts > 0) {
      this.counts.cut++;
      this.trace.lost(from, to, messages, 'the link is cut');
    } else if (to === EVERY_NODE) {
      this.#forwardBroadcast(frame);
    } else if (transport === undefined || !transport.listening) {
      this.counts.unheard++;
      this.trace.lost(from, to, messages, 'nobody listens');
    } else {
      if (digestBytes(bytes) !== digest) throw new Error(`${from} changed a frame to ${to} after passing it to send`);
      this.counts.delivered++;
      this.trace.mix('deliver', to, from, digest);
      transport.deliver(this.#copies.copy(bytes));
    }
  }

  #link(from: string, to: string): Link {
    const links = this.#links.getOrInsertComputed(from, () => new Map());
    return links.getOrInsertComputed(to, () => ({
      conditions: new LayeredValue(this.#conditions),
      cuts: 0,
      queued: 0,
      lastArrival: 0,
      gates: [],
    }));
  }

  *#allLinks(): Iterable<Link> {
    for (const links of this.#links.values()) yield* links.values();
  }
}

const matchesLimit = ({ kind, role }: FrameLimit, messages: readonly TracedEvent[] = []): boolean => {
  if (kind === undefined && role === undefined) return true;
  return messages.some(
    ({ message, role: sender, to }) =>
      (kind === undefined || (message as Message).kind === kind) &&
      (role === undefined || sender === role || (to as Address).role === role),
  );
};
