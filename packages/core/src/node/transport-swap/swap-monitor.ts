import { type SchedulerLike, timer, type Unsubscribable } from 'rxjs';
import { definedFields } from '../../status/defined-fields.js';
import { senderOf } from '../../transport/frame-codec.js';
import type { Transport } from '../../transport/transport.js';
import type { TransportSwap, TransportSwapStatus } from '../../transport/transport-swap-interface.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import type { Side, SwapPlan } from './swap-plan.js';
import { decodeSignal, encodeSignal, type SwapSignal } from './swap-signals.js';

/** Ages are counted in rounds of probes, so that a pause of this process does not make its peers look silent. */
const ROUND_MS = 500;
const REPLY_TTL_ROUNDS = 4;
/** A member is considered down after this silence, which exceeds the max interval between heartbeats. */
const MEMBER_TTL_ROUNDS = 12;
/** Exceeds the interval at which an idle client polls the members. The advice of `synod why` states this period. */
const PEER_TTL_ROUNDS = 80;

interface Peer {
  /** The round of the last frame of any type. */
  seen: number;
  /** The round of the last probe or reply. Only nodes with `swapTransport` send them. */
  signalled?: number;
  readonly replied: Partial<Record<Side, number>>;
  /** The transport of the last ordinary frame. */
  side?: Side;
  isAtFirstStep?: boolean;
}

/** Tracks on which transport each peer is reachable, and whether this node has taken its step too early. */
export class SwapMonitor implements TransportSwap {
  readonly transports: readonly Transport[];
  readonly listensOnBoth: boolean;
  readonly isAutomatic: boolean;
  readonly #peers = new Map<string, Peer>();
  #otherMembers = (): readonly string[] => [];
  #round = 0;
  /** Stays true, or a single member that falls back would make all the others unready. */
  #isStepConfirmed: boolean;

  constructor(
    private readonly plan: SwapPlan,
    private readonly identity: Pick<NodeIdentity, 'self' | 'cluster'>,
    private readonly scheduler: SchedulerLike,
  ) {
    this.transports = plan.sides.map((side) => plan[side]);
    this.listensOnBoth = plan.sides.length > 1;
    this.isAutomatic = plan.isAutomatic === true;
    this.#isStepConfirmed = plan.step === 1 || plan.isClient || this.isAutomatic;
  }

  watch(members: () => readonly string[]): Unsubscribable {
    this.#otherMembers = () => members().filter((node) => node !== this.identity.self);
    return timer(0, ROUND_MS, this.scheduler).subscribe(() => {
      this.#round++;
      for (const [node, { seen }] of this.#peers) if (!this.#isWithin(PEER_TTL_ROUNDS, seen)) this.#peers.delete(node);
      if (this.#checkStep() === undefined && !this.listensOnBoth) return;
      for (const node of this.#otherMembers()) for (const side of this.plan.sides) this.#signal('probe', node, side);
    });
  }

  /** Records an incoming frame. Returns false for a probe or reply, which the node does not need. */
  onFrame(frame: Uint8Array, side: Side): boolean {
    const sender = senderOf(frame);
    if (sender === undefined || sender === this.identity.self) return true;
    const peer = this.#markSeen(sender);
    const signal = decodeSignal(frame, sender, this.identity.cluster);
    if (signal === undefined) {
      peer.side = side;
      return true;
    }
    peer.signalled = this.#round;
    if (signal === 'probe') this.#signal(side === 'to' && this.plan.step === 1 ? 'standbyReply' : 'reply', sender, side);
    else {
      peer.replied[side] = this.#round;
      if (side === 'to') peer.isAtFirstStep = signal === 'standbyReply';
    }
    return false;
  }

  /** Returns the first transport on which `node` answers probes, or else the one that it last used. Undefined if it has sent nothing. */
  routeTo(node: string): Side | undefined {
    const peer = this.#peers.get(node);
    return peer && (this.plan.sides.find((side) => this.#isWithin(REPLY_TTL_ROUNDS, peer.replied[side])) ?? peer.side);
  }

  forget(node: string): void {
    this.#peers.delete(node);
  }

  status(): TransportSwapStatus {
    const { step, from, to } = this.plan;
    const members = this.#otherMembers();
    const waiting = this.#checkStep();
    return definedFields<TransportSwapStatus>({
      step,
      isAutomatic: this.isAutomatic || undefined,
      from: from.kind ?? 'the old transport',
      to: to.kind ?? 'the new transport',
      membersOnlyOnOld: this.listensOnBoth ? members.filter((node) => this.#isUp(node) && !this.#answersOnNew(node)) : [],
      clientsOnOld: [...this.#peers].flatMap(([node, { side, signalled }]) =>
        side === 'from' && signalled === undefined && !members.includes(node) ? [node] : [],
      ),
      waiting: waiting !== undefined ? `this node is at step ${step} of a transport swap, but ${waiting}` : undefined,
    });
  }

  /** Returns why this node's step is not confirmed, or confirms it. */
  #checkStep(): string | undefined {
    if (this.#isStepConfirmed) return undefined;
    if (this.#round === 0) return 'has not probed the members yet';
    const { step, to } = this.plan;
    const members = this.#otherMembers();
    const remedy = `Every member must complete step ${step - 1} first`;
    const behind = members.filter((node) => step === 3 && this.#isUp(node) && this.#peers.get(node)?.isAtFirstStep);
    if (behind.length > 0) return `${behind.join(', ')} ${behind.length === 1 ? 'is' : 'are'} still at step 1. ${remedy}`;
    // A member that is down does not block the swap, unless no member is up.
    const skipsDown = this.#round > MEMBER_TTL_ROUNDS && members.some((node) => this.#isUp(node));
    const missing = members.filter((node) => !this.#answersOnNew(node) && (this.#isUp(node) || !skipsDown));
    if (missing.length > 0) return `has no answer from ${missing.join(', ')} over ${to.kind ?? 'the new transport'}. ${remedy}`;
    this.#isStepConfirmed = true;
    return undefined;
  }

  #answersOnNew(node: string): boolean {
    const peer = this.#peers.get(node);
    if (this.#isWithin(MEMBER_TTL_ROUNDS, peer?.replied.to)) return true;
    // A member that has finished the swap and removed the part answers no probes. Allow time for a reply before assuming that.
    return peer?.side === 'to' && this.#round > REPLY_TTL_ROUNDS && !this.#isWithin(REPLY_TTL_ROUNDS, peer.signalled);
  }

  #isUp(node: string): boolean {
    return this.#isWithin(MEMBER_TTL_ROUNDS, this.#peers.get(node)?.seen);
  }

  #isWithin(rounds: number, round: number | undefined): boolean {
    return round !== undefined && this.#round - round <= rounds;
  }

  #markSeen(node: string): Peer {
    const peer = this.#peers.getOrInsertComputed(node, () => ({ seen: this.#round, replied: {} }));
    peer.seen = this.#round;
    return peer;
  }

  #signal(signal: SwapSignal, node: string, side: Side): void {
    this.plan[side].send(node, encodeSignal(signal, this.identity.self, this.identity.cluster));
  }
}
