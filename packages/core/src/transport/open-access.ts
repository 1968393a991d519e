/** The status of a transport that admits peers without the secret, although its node has one. */
export interface OpenAccess {
  /** The names, or else the addresses, of the peers that are connected without the secret, as far as the transport knows them. */
  readonly peers: readonly string[];
}

/** The key of a transport's function that returns its `OpenAccess`. It is a symbol, because a user's transport may have a member of any name. */
export const OPEN_ACCESS: unique symbol = Symbol.for('@synod/core/open-access');
