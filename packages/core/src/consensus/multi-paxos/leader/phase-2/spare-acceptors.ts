import { type Entry, sizeOfEntry } from '../../../../replication/log/entry.js';
import { MESSAGE_CHUNK_BYTES } from '../../sizes.js';
import type { Phase2Context } from './phase-2-context.js';

/** Linger time in ms for which proposals are batched for the spare acceptors. */
const SPARE_LINGER_MS = 5;
/**
 * A lone proposal below this size in bytes goes to all acceptors at once. A larger one batches many callers, so the spares may get it
 * later.
 */
const MIN_DEFERRED_PROPOSAL_BYTES = 1024;
/** Interval in ms after which acceptors that were too slow are tried again. */
const SLOW_ACCEPTOR_RETRY_MS = 1000;

/** Sends an Accept for consecutive slots. */
type Send = (nodes: readonly string[], first: number, entries: readonly Entry[]) => void;

/**
 * Thrifty sending: delays proposals to the spare acceptors, which are not needed for a quorum. While proposals follow each other closely,
 * the spares get them slightly later, many in one message, which saves them and the leader most messages and syncs.
 *
 * If the quorum has not voted by then, the spares stand in for it, and the acceptors that vote first become the new quorum. A lone caller's
 * proposal goes to all acceptors, so that it waits only for the fastest quorum.
 */
export class SpareAcceptors {
  /** The acceptors that get every proposal immediately. All of them, until it is known which ones reply. */
  #quorum: readonly string[];
  #spare: readonly string[] = [];
  /** When the quorum was selected. */
  #chosenAt = Number.NEGATIVE_INFINITY;
  /** The proposals not yet sent to the spares, from slot `#first` on. */
  #held: Entry[] = [];
  #first = 0;
  #heldBytes = 0;
  /** When the spares were last brought up to date. */
  #sharedAt = Number.NEGATIVE_INFINITY;
  /** The voters of a slot for which the quorum was too slow. */
  #late: ReadonlySet<string> | undefined;

  constructor(
    private readonly leader: Pick<Phase2Context, 'context' | 'effects' | 'placement'>,
    /** Sends the spares the proposals that the quorum already has. */
    private readonly send: Send,
    /** Returns the acceptors that have voted in a slot so far, or undefined if it is chosen. */
    private readonly votesIn: (slot: number) => ReadonlySet<string> | undefined,
  ) {
    this.#quorum = leader.placement.acceptors;
  }

  /**
   * Returns the acceptors that must get a new proposal now, and holds it back for the rest. `isFirst` is true if no other proposal is in
   * flight.
   */
  hold(first: number, entries: readonly Entry[], now: number, isFirst: boolean): readonly string[] {
    const isLone = isFirst && entries.length === 1 && sizeOfEntry(entries[0] as Entry) < MIN_DEFERRED_PROPOSAL_BYTES;
    if (isLone) this.share();
    if (this.#held.length === 0 && (isLone || this.#spare.length === 0 || now - this.#sharedAt >= SPARE_LINGER_MS)) {
      this.#sharedAt = now;
      return this.leader.placement.acceptors;
    }
    if (this.#held.length === 0) {
      this.#first = first;
      this.leader.effects.startTimer('spare', SPARE_LINGER_MS, { kind: 'spareTimer' });
    }
    for (const entry of entries) {
      this.#held.push(entry);
      this.#heldBytes += sizeOfEntry(entry);
    }
    if (this.#heldBytes >= MESSAGE_CHUNK_BYTES) this.share();
    return this.#quorum;
  }

  /** Sends the held proposals when the linger time expires. */
  timer(): void {
    if (this.#held.length === 0) return;
    this.#late = this.votesIn(this.#first);
    this.share();
  }

  /** Sends the held proposals to the spares. */
  share(): void {
    if (this.#held.length === 0) return;
    const entries = this.#held;
    this.#held = [];
    this.#heldBytes = 0;
    this.#sharedAt = this.leader.context.now();
    this.send(this.#spare, this.#first, entries);
  }

  /** Handles new votes: selects a new quorum if spares were faster than the current one. */
  voted(): void {
    const late = this.#late;
    if (late === undefined || !this.leader.placement.quorum.isPhase2(late)) return;
    this.#late = undefined;
    if (!this.#quorum.every((node) => late.has(node))) this.#choose(late);
  }

  /** Periodically selects the quorum again. Called with each heartbeat. `alive` lists the acceptors that replied recently. */
  look(now: number, alive: ReadonlySet<string>): void {
    if (now - this.#chosenAt >= SLOW_ACCEPTOR_RETRY_MS) this.#choose(alive);
  }

  end(): void {
    this.leader.effects.stopTimer('spare');
  }

  /**
   * Selects just enough acceptors for a quorum, from `preferred` as far as possible. It starts with the leader's node and continues in list
   * order, so that the leaders of many groups use different acceptors.
   */
  #choose(preferred: ReadonlySet<string>): void {
    this.share();
    const { context, placement } = this.leader;
    const { acceptors, quorum } = placement;
    const own = Math.max(0, acceptors.indexOf(context.self.node));
    const inTurn = [...acceptors.slice(own), ...acceptors.slice(0, own)];
    const order = [...inTurn.filter((node) => preferred.has(node)), ...inTurn.filter((node) => !preferred.has(node))];
    let size = 1;
    while (size < order.length && !quorum.isPhase2(new Set(order.slice(0, size)))) size++;
    this.#quorum = order.slice(0, size);
    this.#spare = order.slice(size);
    this.#chosenAt = context.now();
  }
}
