/** The reason for rejecting the messages of a frame. Messages marked `MessageCodec.forStrangers` are still accepted. */
export interface HandshakeRejection {
  readonly why: 'cluster' | 'introduction';
  readonly detail: string;
}

/** The first message of a frame: its group number and its body. Its role and kind numbers are 0. */
export interface HandshakeMessage {
  readonly group: number;
  readonly bytes: Uint8Array;
}

/** Cluster id handshake: distinguishes the nodes of this cluster from nodes of other clusters with the same name. */
export interface ClusterIdHandshake {
  /** Returns the message that identifies this node's cluster at the start of a frame to `node`, which may be `EVERY_NODE`. */
  to(node: string): HandshakeMessage | undefined;
  /**
   * Extracts the sender's introduction from the first message of a frame. Returns undefined if the message is not an introduction. Throws
   * `MalformedError`.
   */
  in(handshakeMessage: HandshakeMessage): Uint8Array | undefined;
  /**
   * Checks the introduction in a frame from node `from`, and returns the reason for rejecting the frame, if any. `introduction` is
   * undefined if the sender runs an older version that sends none.
   */
  heard(from: string, introduction: Uint8Array | undefined): HandshakeRejection | undefined;
}

/** Disables the handshake: sends no cluster id and accepts every sender. */
export const NO_HANDSHAKE: ClusterIdHandshake = { to: () => undefined, in: () => undefined, heard: () => undefined };
