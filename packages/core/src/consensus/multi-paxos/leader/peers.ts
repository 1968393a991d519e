import type { CanExecute, Newcomer, NodeInfoResponse, Progress } from '../messages.js';

/** A received report, with its arrival time in ms. */
type TimestampedReport<Message, More = unknown> = Omit<Message, 'kind'> & { readonly at: number } & More;
/** The incarnation that sent a report, if known. After a restart the node may run another program. */
interface FromIncarnation {
  readonly life: number | undefined;
}

/**
 * The latest reports from one node's roles, as kept by a potential leader, which also has a record for itself. A missing field was never
 * reported.
 */
export interface Peer {
  /**
   * The learner's progress. `behind` is its lag in slots at the time. `isBelowTail` is true if acceptors may have truncated some of these
   * slots.
   */
  learner?:
    | TimestampedReport<Pick<Progress, 'applied' | 'snapshot' | 'by'>, { readonly behind: number; readonly isBelowTail: boolean }>
    | undefined;
  /** The state machine version that the node's program supports, if that version is not active yet. */
  program?: TimestampedReport<CanExecute, FromIncarnation>;
  /** The generation with which the node would vote, while it is not a member with that generation. */
  newcomer?: TimestampedReport<Newcomer> | undefined;
  /**
   * The formats that the node supports, and its clock's offset from this node's. `isPrompt` is true if the reply was fast enough to assess
   * that clock.
   */
  facts?: TimestampedReport<NodeInfoResponse, FromIncarnation & { readonly isPrompt: boolean }>;
  /** When the node was last polled for `facts` (`askedAt`), and when the oldest unanswered poll was sent (`openSince`). */
  askedAt?: number;
  openSince?: number | undefined;
  /** True if the node's clock is known to be skewed. */
  isOff?: boolean;
}

/** The table of `Peer` records, one per node. Each message handler updates its own fields. */
export class Peers {
  readonly #peers = new Map<string, Peer>();

  of(node: string): Peer {
    let peer = this.#peers.get(node);
    if (peer === undefined) this.#peers.set(node, (peer = {}));
    return peer;
  }

  /** The records of all known nodes. */
  get all(): Iterable<readonly [node: string, peer: Peer]> {
    return this.#peers;
  }
}
