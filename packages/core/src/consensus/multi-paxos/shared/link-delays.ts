/** A delay is forgotten if it has not been renewed for this multiple of itself. */
const TTL_FACTOR = 2;

type Delays = Map<string, { readonly ms: number; readonly expiresAt: number }>;

const record = (delays: Delays, key: string, ms: number, now: number): void => {
  if (ms > 0) delays.set(key, { ms, expiresAt: now + TTL_FACTOR * ms });
  else delays.delete(key);
};

/**
 * The time for which large proposals may hold up the heartbeats on a node's links. All groups in a thread share it, because they share the
 * links. (`RULES.md` §4.4)
 */
export class LinkDelays {
  /** By the group whose leader on this node sends the proposal. */
  readonly #outgoing: Delays = new Map();
  /** By the node that has announced the proposal. */
  readonly #incoming: Delays = new Map();

  setOutgoing(group: string, ms: number, now: number): void {
    record(this.#outgoing, group, ms, now);
  }

  outgoingMs(now: number): number {
    let totalMs = 0;
    for (const [group, { ms, expiresAt }] of this.#outgoing)
      if (now < expiresAt) totalMs += ms;
      else this.#outgoing.delete(group);
    return totalMs;
  }

  setIncoming(node: string, ms: number, now: number): void {
    record(this.#incoming, node, ms, now);
  }

  incomingMs(node: string, now: number): number {
    const delay = this.#incoming.get(node);
    return delay !== undefined && now < delay.expiresAt ? delay.ms : 0;
  }
}
