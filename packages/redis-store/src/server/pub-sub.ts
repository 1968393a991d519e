import { GlobMatcher } from '../store/glob-matcher.js';
import type { Reply } from '../store/reply.js';
import { KINDS, type Kind } from '../store/subscription-counts.js';
import type { PeerServerExchange } from './peers/peer-server-exchange.js';
import { NO_REPLY, PushReply, type ServerReply, SeveralReplies } from './resp-encoder.js';
import type { Session } from './session.js';

/**
 * Delivers published messages to the subscribers of this node, and counts the subscribers of all nodes. A change of subscriptions is
 * written to the log, and takes effect when the local replica executes it. So a replica that lags or replays its log delivers no message
 * from before the subscription.
 */
export class PubSub {
  readonly #subscribers = { channels: new Map<string, Set<Session>>(), patterns: new Map<string, Set<Session>>() };
  readonly #sessions = new Set<Session>();

  /**
   * `cluster` shares subscriber counts with the other nodes through the log. Without it, subscription changes take effect at once, and only
   * this node's subscribers are counted.
   */
  constructor(private readonly cluster?: PeerServerExchange) {}

  /** Clients with a subscription, confirmed or not. */
  get sessions(): ReadonlySet<Session> {
    return this.#sessions;
  }

  /**
   * Implements (P)SUBSCRIBE and (P)UNSUBSCRIBE. Each name gets one reply, which is pushed, or returned if within EXEC. With `isLocal`, the
   * change does not wait for the log.
   */
  changeSubscriptions(
    session: Session,
    action: 'subscribe' | 'unsubscribe',
    kind: Kind,
    given: readonly string[],
    isLocal = false,
  ): ServerReply | Promise<ServerReply> {
    const { subscriptions, connection, transaction } = session;
    const { isExecuting } = transaction;
    const replies: PushReply[] = [];
    const reply = (...parts: readonly Reply[]): void => {
      if (isExecuting) replies.push(new PushReply(parts));
      else connection.push(new PushReply(parts));
    };
    const requested = (subscriptions.requested ??= { channels: new Set(), patterns: new Set() });
    const names = given.length > 0 ? given : [...requested[kind]];
    const isSubscribe = action === 'subscribe';
    let hasChanged = false;
    this.#sessions.add(session);
    for (const name of names) {
      if (requested[kind].has(name) === isSubscribe) continue;
      requested[kind][isSubscribe ? 'add' : 'delete'](name);
      this.cluster?.announcer.adjustCount(kind, name, isSubscribe ? 1 : -1);
      hasChanged = true;
    }
    const word = kind === 'patterns' ? `p${action}` : action;
    this.#whenAnnounced(session, hasChanged && !isLocal, () => {
      for (const name of names) {
        if (isSubscribe) this.#add(session, kind, name);
        else this.#remove(session, kind, name);
        reply(word, name, subscriptions.size);
      }
      if (names.length === 0) reply(word, null, subscriptions.size);
      if (subscriptions.size === 0 && subscriptions.pending === undefined) this.unsubscribeAll(session);
    });
    if (!isExecuting) return NO_REPLY;
    return subscriptions.pending?.then(() => new SeveralReplies(replies)) ?? new SeveralReplies(replies);
  }

  /** Ends all subscriptions of a client, without a reply. */
  unsubscribeAll(session: Session): void {
    if (!this.#sessions.delete(session)) return;
    const { subscriptions } = session;
    for (const kind of KINDS) {
      for (const name of subscriptions[kind]) this.#remove(session, kind, name);
      for (const name of subscriptions.requested![kind]) this.cluster?.announcer.adjustCount(kind, name, -1);
    }
    subscriptions.requested = undefined;
    this.cluster?.announcer.flush();
  }

  /** Disconnects all subscribers. Closing the connection is the only way to signal that they may have missed messages. */
  disconnectAll(): void {
    for (const session of this.#sessions) this.#disconnect(session);
  }

  deliver(channel: string, message: string): void {
    for (const { connection } of this.#subscribers.channels.get(channel) ?? [])
      connection.push(new PushReply(['message', channel, message]));
    const matcher = new GlobMatcher();
    for (const [pattern, sessions] of this.#subscribers.patterns) {
      const isMatch = matcher.matches(pattern, channel);
      // Matching the pattern was too expensive to finish, so its subscribers may miss the message. Disconnect them.
      if (isMatch === undefined) for (const session of sessions) this.#disconnect(session);
      else if (isMatch) for (const { connection } of sessions) connection.push(new PushReply(['pmessage', pattern, channel, message]));
    }
  }

  /** Returns the number of subscriptions on all nodes that match a channel, which is the reply to PUBLISH. */
  countReceivers(channel: string): number {
    let total = this.#subscribers.channels.get(channel)?.size ?? 0;
    const matcher = new GlobMatcher();
    for (const [pattern, { size }] of this.#subscribers.patterns) if (matcher.matches(pattern, channel)) total += size;
    for (const [, counts] of this.cluster?.peers.livePeers() ?? []) total += counts.receivers(channel, matcher);
    return total;
  }

  /** Returns the number of subscribers of a channel on all nodes, not counting patterns. */
  countSubscribers(channel: string): number {
    let total = this.#subscribers.channels.get(channel)?.size ?? 0;
    for (const [, counts] of this.cluster?.peers.livePeers() ?? []) total += counts.get('channels', channel);
    return total;
  }

  /** Returns the channels or patterns that have subscribers on any node. */
  subscribedNames(kind: Kind): ReadonlySet<string> {
    const names = new Set(this.#subscribers[kind].keys());
    for (const [, counts] of this.cluster?.peers.livePeers() ?? []) for (const name of counts[kind].keys()) names.add(name);
    return names;
  }

  #whenAnnounced(session: Session, needsLog: boolean, confirm: () => void): void {
    const { subscriptions } = session;
    const { cluster } = this;
    if (cluster === undefined || (!needsLog && subscriptions.pending === undefined)) {
      confirm();
      return;
    }
    const { requested } = subscriptions;
    const pending = new Promise<void>((resolve) =>
      cluster.announcer.flush((isConfirmed) => {
        if (subscriptions.pending === pending) subscriptions.pending = undefined;
        resolve();
        if (subscriptions.requested !== requested) return;
        if (isConfirmed) confirm();
        else this.#disconnect(session);
      }),
    );
    subscriptions.pending = pending;
  }

  #disconnect(session: Session): void {
    this.unsubscribeAll(session);
    session.subscriptions.hasFailed = true;
    session.connection.end();
  }

  #add(session: Session, kind: Kind, name: string): void {
    session.subscriptions[kind].add(name);
    this.#subscribers[kind].set(name, (this.#subscribers[kind].get(name) ?? new Set()).add(session));
  }

  #remove(session: Session, kind: Kind, name: string): void {
    session.subscriptions[kind].delete(name);
    const sessions = this.#subscribers[kind].get(name);
    if (sessions?.delete(session) && sessions.size === 0) this.#subscribers[kind].delete(name);
  }
}
