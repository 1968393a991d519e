import type { Kind } from '../store/subscription-counts.js';

/** The channels and patterns of one client. Only `PubSub` changes them. */
export class ClientSubscriptions {
  /** The channels whose subscription has been confirmed to the client. */
  readonly channels = new Set<string>();
  readonly patterns = new Set<string>();
  /** The channels and patterns that the client will be subscribed to once all its pending (UN)SUBSCRIBE commands have taken effect. */
  requested: Readonly<Record<Kind, Set<string>>> | undefined;
  /** Resolves when the client's latest (UN)SUBSCRIBE is confirmed; undefined if none is pending. */
  pending: Promise<void> | undefined;
  /** True if the client is being disconnected because this node cannot reliably deliver its pub/sub messages. */
  hasFailed = false;

  get size(): number {
    return this.channels.size + this.patterns.size;
  }
}
