/** The types of control frame (signal) that nodes exchange. A node ignores types that it does not know. */

/** Ping: asks whether the receiver is still reading. */
export const PING = '?';
export const PONG = '!';
/** Announces the sender's endpoint, which follows as the payload. */
export const ANNOUNCE_ENDPOINT = '@';
/**
 * Asks the node at an address for its name. The payload is a request number and, unless the sender is a client, the sender's endpoint for
 * the reply.
 */
export const IDENTITY_REQUEST = '*';
/** The reply to `IDENTITY_REQUEST`. Its payload is the request number; the answering node's name is in the frame's sender field. */
export const IDENTITY_RESPONSE = '=';
/** A node's reply to a control frame of a client with another cluster name. Its payload is the node's cluster name, in printable ASCII. */
export const CLUSTER_NAME = '#';
