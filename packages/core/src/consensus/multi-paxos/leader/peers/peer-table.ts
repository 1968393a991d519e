import type { NodeInfoResponse, NonMemberAvailable, ProgressReport, VersionSupported } from '../../messages.js';

/** The fields of a message that a node sent to the leader role, plus its arrival time `at` in ms and any further fields in `More`. */
type TimestampedReport<Message, More = unknown> = Omit<Message, 'kind'> & { readonly at: number } & More;
/**
 * Identifies the run of the node that sent a report, if known. The report is valid only for that run, because after a restart the node may
 * run another program.
 */
interface FromIncarnation {
  readonly incarnation: number | undefined;
}

/**
 * The latest reports that the leader role has received from the roles of one node, which may be its own. A missing field was never
 * reported.
 */
export interface Peer {
  /**
   * The learner's last progress report. `behind` is its lag in slots at the time. `isBelowTail` is true if acceptors may already have
   * truncated some of the slots that it lacks.
   */
  learner?:
    | TimestampedReport<
        Pick<ProgressReport, 'applied' | 'snapshot' | 'untrustedSnapshot' | 'by'>,
        { readonly behind: number; readonly isBelowTail: boolean }
      >
    | undefined;
  /** The state machine version that the node's program supports, if that version is not active yet. */
  program?: TimestampedReport<VersionSupported, FromIncarnation>;
  /**
   * The node's announcement that it could join as a voter, with the id of its data directory (generation). Present while it is not a member
   * with that data.
   */
  newcomer?: TimestampedReport<NonMemberAvailable> | undefined;
  /**
   * The formats that the node supports, and its clock's offset from this node's uptime. `isPrompt` is true if the reply was fast enough to assess
   * that clock.
   */
  nodeInfo?: TimestampedReport<NodeInfoResponse, FromIncarnation & { readonly isPrompt: boolean }>;
  /** When the node was last polled for its supported formats and its clock. */
  askedAt?: number;
  /** The uptime at which the oldest poll that the node has not answered was sent. */
  unansweredSince?: number | undefined;
  isClockSkewed?: boolean;
}

/** The table of `Peer` records, one per node. Each message handler updates its own fields. */
export class PeerTable {
  readonly #peers = new Map<string, Peer>();

  of(node: string): Peer {
    let peer = this.#peers.get(node);
    if (peer === undefined) this.#peers.set(node, (peer = {}));
    return peer;
  }

  get all(): Iterable<readonly [node: string, peer: Peer]> {
    return this.#peers;
  }
}
