/**
 * The reason why the cluster id check rejects the messages of a frame. Messages marked `MessageCodec.isAcceptedFromAnyCluster`
 * are delivered even then.
 */
export interface HandshakeRejection {
  readonly why: 'cluster' | 'introduction';
  readonly detail: string;
}

/**
 * The message at the start of a frame that identifies the sender's cluster, as its group number and body. Its role and kind numbers are 0.
 */
export interface HandshakeMessage {
  readonly group: number;
  readonly bytes: Uint8Array;
}

/** Cluster id handshake: distinguishes the nodes of this cluster from nodes of other clusters with the same name. */
export interface ClusterIdHandshake {
  /** Returns the message that identifies this node's cluster at the start of a frame to `node`, which may be `EVERY_NODE`. */
  headerMessageFor(node: string): HandshakeMessage | undefined;
  /**
   * Returns the bytes that identify the sender's cluster, read from the first message of a frame. Returns undefined if
   * that message is of another kind. Throws `MalformedError`.
   */
  headerIn(handshakeMessage: HandshakeMessage): Uint8Array | undefined;
  /**
   * Checks the cluster-id header in a frame from node `from`, and returns the reason for rejecting the frame, if any.
   * `encodedHeader` is undefined if the frame has none, like those of a node that is looking for its cluster.
   */
  checkHeader(from: string, encodedHeader: Uint8Array | undefined): HandshakeRejection | undefined;
}

/** Disables the handshake: sends no cluster id and accepts every sender. */
export const NO_HANDSHAKE: ClusterIdHandshake = {
  headerMessageFor: () => undefined,
  headerIn: () => undefined,
  checkHeader: () => undefined,
};
