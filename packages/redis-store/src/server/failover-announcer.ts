import type { AvailabilityCheck } from './availability-check.js';
import type { PubSub } from './pub-sub.js';
import { PushReply } from './resp-encoder.js';
import { type AddressSources, MASTER_NAME, otherNodes, ownAddress } from './sentinel-addresses.js';
import type { Session } from './session.js';
import type { ClientAddress } from './settings.js';

const CHANNEL = '+switch-master';
/** Deadline in ms of the read which proves that this node reaches a majority. */
const READ_DEADLINE_MS = 5_000;

type HostPort = Omit<ClientAddress, 'id'>;

/**
 * Publishes Redis Sentinel's `+switch-master` event, on which clients such as Jedis fail over. Any node can be a client's master, so the
 * loss of any node is announced. The event goes only to this node's subscribers, and not through the log.
 */
export class FailoverAnnouncer {
  /** The other nodes whose loss has not been announced, by id. */
  readonly #watched = new Map<string, ClientAddress>();
  /** The other nodes whose loss has been announced, and that have not returned since. */
  readonly #announced = new Set<string>();
  readonly #masterNames = new WeakMap<Session, string>();
  #isConfirming = false;

  constructor(private readonly serverState: AddressSources & { readonly availability: AvailabilityCheck; readonly pubsub: PubSub }) {}

  /** Records the name under which a client has asked for the master. Clients ignore events for other names. */
  setMasterName(session: Session, name: string): void {
    this.#masterNames.set(session, name);
  }

  /** Names this node as the successor of each node that is down or was removed. Call it periodically. */
  async announceLostNodes(): Promise<void> {
    const { availability, backend, cluster } = this.serverState;
    if (this.#isConfirming || this.#lostNodes().length === 0 || availability.whyNotServing !== undefined) return;
    // A node that is cut off also finds the others down, and must not attract their clients. A linearizable read rules that out.
    this.#isConfirming = true;
    try {
      if (cluster !== undefined) await backend.client.query([], { deadline: READ_DEADLINE_MS });
    } catch {
      return;
    } finally {
      this.#isConfirming = false;
    }
    for (const lost of this.#lostNodes()) {
      this.#watched.delete(lost.id);
      this.#announced.add(lost.id);
      for (const session of this.#subscribers()) this.#publish(session, lost, ownAddress(session, this.serverState));
    }
  }

  /**
   * Names another node as the successor of this one, which is about to disconnect its clients. The other nodes cannot do that while this
   * node still responds to them, for example while it writes its final snapshot.
   */
  announceDeparture(): void {
    const subscribers = this.#subscribers();
    if (subscribers.length === 0) return;
    const { backend } = this.serverState;
    const leader = backend.status().groups[backend.group]?.leader;
    const candidates = otherNodes(this.serverState).filter(({ isUp }) => isUp);
    const successor = candidates.find(({ id }) => id === leader) ?? candidates[0];
    if (successor !== undefined)
      for (const session of subscribers) this.#publish(session, ownAddress(session, this.serverState), successor);
  }

  /** Updates the watched nodes, and returns the ones that are not up. */
  #lostNodes(): readonly ClientAddress[] {
    const nodes = otherNodes(this.serverState);
    for (const node of nodes) {
      if (node.isUp) this.#announced.delete(node.id);
      if (!this.#announced.has(node.id)) this.#watched.set(node.id, node);
    }
    return [...this.#watched.values()].filter(({ id }) => !nodes.some((node) => node.id === id && node.isUp));
  }

  /** Wildcard patterns do not count, because an application that subscribes to `*` expects only its own messages. */
  #subscribers(): readonly Session[] {
    return [...this.serverState.pubsub.sessions].filter(
      ({ subscriptions: { channels, patterns } }) => channels.has(CHANNEL) || patterns.has(CHANNEL),
    );
  }

  #publish(session: Session, from: HostPort, to: HostPort): void {
    const { subscriptions, connection } = session;
    const message = `${this.#masterNames.get(session) ?? MASTER_NAME} ${from.host} ${from.port} ${to.host} ${to.port}`;
    if (subscriptions.channels.has(CHANNEL)) connection.push(new PushReply(['message', CHANNEL, message]));
    if (subscriptions.patterns.has(CHANNEL)) connection.push(new PushReply(['pmessage', CHANNEL, CHANNEL, message]));
  }
}
