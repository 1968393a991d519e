import { MAX_VALUE_BYTES } from '../store/limits.js';

/** The Redis version that the server reports to clients and tools. */
export const REDIS_VERSION = '7.2.0';

/**
 * Limits for a client that has not yet sent a required password. They are just large enough for a password, a name and a protocol version.
 */
export const UNAUTHENTICATED_LIMITS = { words: 16, commandBytes: 16 << 10, inlineBytes: 16 << 10, unsentBytes: 64 << 10 } as const;

/**
 * Size limits that one node's Redis server applies to its clients. Unlike the limits in `store/limits.ts`, they may differ between nodes.
 */
export const LIMITS = {
  /** Max number of words in one command, enough for an MGET of about 64 Ki keys. */
  words: 65_536,
  /** Max bytes of one command, and of everything queued by one MULTI: the largest value, plus space for its key and options. */
  commandBytes: MAX_VALUE_BYTES + (64 << 10),
  inlineBytes: 64 << 10,
  /** Max bytes of unanswered commands per connection. Beyond it the socket is paused (backpressure). */
  waitingBytes: 1 << 20,
  waitingCommands: 10_000,
  /** Max bytes of a reply to KEYS. */
  keysBytes: 64 << 20,
  /** Max bytes of unread replies per client; beyond it the client's commands are paused. `ClientMemoryLimit` also limits the total of all clients. */
  unsentBytes: 16 << 20,
  /** Max total bytes of a client's pipelined commands that are combined into one log entry or one read-only query. */
  batchBytes: 256 << 10,
  batchCommands: 1_000,
} as const;
