/** The types of control frame (signal) that nodes exchange. A node ignores types that it does not know. */

/** Ping: asks whether the receiver is still reading. */
export const PING = '?';
/** Pong: the reply to `PING`. */
export const PONG = '!';
/** Announces the sender's endpoint, which follows as the payload. */
export const ANNOUNCE_ENDPOINT = '@';
/** Asks an unnamed receiver for its name. The payload is a request number and, unless the sender is a client, its endpoint. */
export const IDENTITY_REQUEST = '*';
/** The reply to `IDENTITY_REQUEST`. The payload is the request number. */
export const IDENTITY_RESPONSE = '=';
