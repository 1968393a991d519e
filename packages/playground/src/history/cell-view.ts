export interface Vote {
  readonly ballot: string;
  readonly text: string;
  readonly durable: boolean;
  /** The voting round (step) within the ballot, as in Fast Paxos; absent if it is 0. Different steps may need different quorums. */
  readonly step?: number;
}

/** A node's state for one slot or key. */
export interface CellView {
  readonly at: string;
  /** The node's current vote. `durable` is true once the vote is on disk, so that the node may announce it. */
  readonly vote?: Vote;
  /** The node's previous vote, at a lower ballot. */
  readonly former?: Vote;
  /** The value chosen for this slot or key, once the node has learned it. */
  readonly chosen?: string;
  readonly isExecuted?: boolean;
  /** Additional text about this slot or key, such as its dependencies in Egalitarian Paxos: `after b.2`. */
  readonly note?: string;
  /** A value that the node executed speculatively and then rolled back. */
  readonly takenBack?: string;
  /** True if the node cast this vote and has since lost it. */
  readonly isForgotten?: boolean;
}
