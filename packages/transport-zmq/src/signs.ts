/** The types of control frame (signal) that nodes exchange. A node ignores types that it does not know. */

/** Ping: asks whether the receiver is still reading. */
export const QUESTION = '?';
/** Pong: the reply to `QUESTION`. */
export const ANSWER = '!';
/** Announces the sender's endpoint, which follows as the payload. */
export const HERE = '@';
/** Asks an unnamed receiver for its name. The payload is a request number and, unless the sender is a client, its endpoint. */
export const WHO = '*';
/** The reply to `WHO`. The payload is the request number. */
export const MY_NAME = '=';
