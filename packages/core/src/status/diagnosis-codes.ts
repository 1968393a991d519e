type Nodes = readonly string[];

/** Why a group is unavailable: the code of `GroupStatus.obstacle`. */
export type ObstacleDiagnosis =
  /** The group is new, and starts serving only after every voting node has taken part once. `nodes` lists the ones that have not yet. */
  | { readonly code: 'AWAITING_BOOTSTRAP'; readonly nodes: Nodes }
  /**
   * The group has initial voters, `nodes`, that were removed from the cluster, and no responding node has seen it formed. If `isUnformed` is
   * true, it is proven to hold no data, and needs `initialMembers`.
   */
  | { readonly code: 'AWAITING_REMOVED_NODES'; readonly nodes: Nodes; readonly isUnformed: boolean }
  | { readonly code: 'AWAITING_START'; readonly removed: Nodes }
  /** Too few voting nodes have responded to form a quorum. `nodes` lists the ones that have not responded. */
  | { readonly code: 'AWAITING_VOTERS'; readonly nodes: Nodes }
  /** Too few nodes can vote, and `nodes` are running but have lost their data. */
  | { readonly code: 'VOTERS_LOST_DATA'; readonly nodes: Nodes }
  | { readonly code: 'NO_LEADER' }
  /** A quorum is up, but the group's `election` part lets only `nodes` lead, and none of them responds. */
  | { readonly code: 'LISTED_LEADERS_DOWN'; readonly nodes: Nodes }
  /** The members use a quorum rule that this node's program does not define. */
  | { readonly code: 'UNKNOWN_QUORUMS' }
  /** The worker thread that runs the group does not respond. */
  | { readonly code: 'THREAD_BLOCKED' }
  /** Any other reason, such as one that is specific to a protocol. */
  | { readonly code: 'UNAVAILABLE' };

/** A machine-readable reason why a node may not vote. `GroupStatus.noVote` has the same reason as text. */
export type NoVoteDiagnosis =
  /** The node's data directory is not the one that the cluster has on record. */
  | { readonly code: 'DATA_REPLACED' }
  /** The node is a voter, but its program does not define the group's quorum rule. */
  | { readonly code: 'UNKNOWN_QUORUMS' }
  | { readonly code: 'NOT_A_VOTER'; readonly roles: readonly string[] }
  | { readonly code: 'NOT_YET_MEMBER' | 'LEAVING' | 'REMOVED' };

/** The quorum needs `witnesses`, whose memory is full, and the log cannot be compacted, because `replicas` do not respond. */
export interface WitnessShortage {
  readonly witnesses: Nodes;
  readonly replicas: Nodes;
}

/** Why a connection failed or was refused, or why frames were dropped. */
export type ConnectionDiagnosis =
  /** The address `at` does not accept connections. */
  | { readonly code: 'NO_RESPONSE'; readonly at: string }
  /** The address `at` has an unknown host name, accepts connections but sends nothing, or closes them before the handshake. */
  | { readonly code: 'HOST_NOT_FOUND' | 'HANDSHAKE_TIMEOUT' | 'CONNECTION_CLOSED'; readonly at: string }
  /** The peer belongs to another cluster, or does not speak this transport's protocol. */
  | { readonly code: 'OTHER_CLUSTER' | 'OTHER_PROTOCOL' }
  /** The TLS handshake or the check of a certificate failed, or the peer does not use TLS. */
  | { readonly code: 'TLS_UNTRUSTED' | 'TLS_MISMATCH' }
  /** The peer has another secret, or only one of the two nodes has one. */
  | { readonly code: 'SECRET_MISMATCH' }
  /** A process was refused because another, at `at`, already runs under the name `node`. */
  | { readonly code: 'DUPLICATE_NODE'; readonly node: string; readonly at: string }
  /** A client was refused, because the node or its broker is at its connection limit. */
  | { readonly code: 'TOO_MANY_CLIENTS' }
  /** Frames were dropped because their destination has no known address or no connection, or because they exceed `maxFrameBytes`. */
  | { readonly code: 'UNKNOWN_NODE' | 'NOT_CONNECTED' | 'FRAME_TOO_LARGE' }
  /** Frames were in flight when the connection closed. */
  | { readonly code: 'CONNECTION_LOST' };

/** The details of a `SynodError`, for programs that report it in their own terms. */
export type ErrorDiagnosis =
  /**
   * A transport cannot listen at its configured address. `option` names the option that holds the address, and `errno` is a system error
   * code, such as `EADDRINUSE`.
   */
  | { readonly code: 'CANNOT_LISTEN'; readonly option: string; readonly errno?: string | undefined }
  /** A transport's option holds an unusable address. `option` is its path, such as `listen` or `peers.b`. */
  | { readonly code: 'BAD_ENDPOINT'; readonly option: string }
  /** A node refuses this client, because it is at its connection limit. */
  | { readonly code: 'TOO_MANY_CLIENTS' }
  /** No seed address led to the cluster. `attempts` describes each failure. */
  | { readonly code: 'NO_CLUSTER_FOUND'; readonly cluster: string; readonly attempts: readonly string[] }
  /**
   * The quorum configuration has changed since the node voted. `before` is the fingerprint of the configuration that it voted under, and
   * `now` of the one that it was started with.
   */
  | { readonly code: 'QUORUMS_CHANGED'; readonly before: string; readonly now: string }
  | { readonly code: 'QUORUMS_DISJOINT'; readonly phase1: Nodes; readonly phase2: Nodes }
  | { readonly code: 'FAST_QUORUMS_DISJOINT'; readonly phase1: Nodes; readonly fast: readonly [Nodes, Nodes] };

/** A human-readable reason with its machine-readable form. Programs switch on `diagnosis.code`, so that `text` can be reworded. */
export interface Diagnosed<Diagnosis> {
  readonly text: string;
  readonly diagnosis: Diagnosis;
}
