import { randomUUID } from 'node:crypto';
import type { Member } from '@synod/core';
import { Subscription } from 'rxjs';
import { withoutDigest } from '../../store/deferred-hashing.js';
import { MAX_VALUE_BYTES } from '../../store/limits.js';
import type { Backend } from '../backend-interface.js';
import { encodePeerMessage, type PeerChannel, type PeerMessage, type PeerMessageOf } from './peer-channel.js';
import { PeerTable } from './peer-table.js';
import { type AnnouncingServer, SubscriberCountAnnouncer } from './subscriber-count-announcer.js';

/** Time in ms that CLIENT LIST waits for the other nodes to send their clients. A node that answers later is omitted. */
const LIST_TIMEOUT_MS = 2_000;

export interface LocalServer extends AnnouncingServer {
  listClients(args: readonly string[]): string;
  /**
   * Called when a snapshot has replaced the local replica's state, so that messages from other nodes in the skipped log entries were
   * missed.
   */
  onGap(): void;
}

/** Exchanges subscriber counts, addresses and client lists with the Redis servers of the other nodes. */
export class PeerServerExchange {
  readonly node: string;
  readonly peers = new PeerTable();
  readonly announcer: SubscriberCountAnnouncer;
  readonly #subscription = new Subscription();
  readonly #listRequests = new Map<string, (reply: PeerMessageOf<'clients'>) => void>();
  /**
   * True once the local replica has executed a log entry written by this process (its subscriber counts). Until then the replica is
   * replaying old entries, whose CLIENT LIST requests must not be answered.
   */
  #isCurrent = false;
  /**
   * For each node, the id of its process that this node has already reported as down through the log. Reporting only once prevents a loop:
   * a process that is in fact alive answers every report by resending its subscriber counts.
   */
  readonly #reportedRuns = new Map<string, string>();

  constructor(
    private readonly backend: Backend,
    private readonly channel: PeerChannel,
    private readonly server: LocalServer,
  ) {
    this.node = backend.status().node;
    this.announcer = new SubscriberCountAnnouncer(this.node, backend.client, server);
    this.#subscription.add(channel.messages$.subscribe((message) => this.#receive(message)));
    this.#subscription.add(channel.gaps$.subscribe(() => this.#onGap()));
  }

  /**
   * Updates which nodes are up, and retries writing this node's subscriber counts to the log. Call it periodically while the node can reach
   * the cluster.
   */
  refresh(): void {
    const members = withoutDigest(() => this.backend.members.list());
    if (this.peers.updateLiveness(members)) this.announcer.repeatAll(true);
    this.announcer.flush();
    if (this.#isCurrent && this.server.isEnabled()) this.#reportDownNodes(members);
  }

  close(): void {
    this.#subscription.unsubscribe();
    this.announcer.failPendingUpdate();
  }

  /** Returns the CLIENT LIST output of all other nodes that answer in time. */
  listClients(args: readonly string[]): Promise<string> {
    const missing = new Set(Array.from(this.peers.livePeers(), ([node]) => node));
    if (missing.size === 0) return Promise.resolve('');
    const id = randomUUID();
    let text = '';
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timeout);
        this.#listRequests.delete(id);
        resolve(text);
      };
      const timeout = setTimeout(finish, LIST_TIMEOUT_MS);
      this.#listRequests.set(id, ({ node, payload }) => {
        text += payload.join('');
        if (missing.delete(node) && missing.size === 0) finish();
      });
      this.#send({ type: 'list clients', node: this.node, id, payload: args }).catch(finish);
    });
  }

  #reportDownNodes(members: readonly Member[]): void {
    for (const { node, run } of this.channel.countedNodes()) {
      if (node === this.node || members.some((each) => each.node === node && each.answers)) this.#reportedRuns.delete(node);
      else if (this.#reportedRuns.get(node) !== run) {
        this.#reportedRuns.set(node, run);
        this.#send({ type: 'down', node, run, payload: [] }).catch(() => this.#reportedRuns.delete(node));
      }
    }
  }

  #receive(message: PeerMessage): void {
    if (message.type === 'subscriptions') this.#receiveCounts(message);
    else if (message.type === 'down') {
      if (message.run === this.announcer.run) this.announcer.repeatAll(false);
    } else if (message.type === 'clients') this.#listRequests.get(message.id)?.(message);
    else if (this.#isCurrent && message.node !== this.node) setImmediate(() => this.#sendClientList(message));
  }

  #receiveCounts(message: PeerMessageOf<'subscriptions'>): void {
    if (message.node === this.node) {
      // Pub/sub subscriber counts that this node sent before its restart have reached the log late and overwritten the current counts, so
      // send the current ones again.
      if (message.run !== this.announcer.run) return this.announcer.repeatAll(false);
      this.#isCurrent = true;
      this.announcer.onUpdateExecuted(message);
      return;
    }
    const isComplete = this.peers.update(message);
    if (isComplete && !message.sync) return;
    this.announcer.repeatAll(!isComplete);
    if (this.#isCurrent) this.announcer.flush();
  }

  #sendClientList({ id, payload }: PeerMessageOf<'list clients'>): void {
    const text = this.server.listClients(payload);
    const lines = text.slice(0, text.lastIndexOf('\n', MAX_VALUE_BYTES) + 1);
    // Ignore a failure to send this node's client list: the node that asked for it times out and omits these clients.
    this.#send({ type: 'clients', node: this.node, id, payload: [lines] }).catch(() => {});
  }

  #send(message: PeerMessage): Promise<unknown> {
    return this.backend.client.submit(encodePeerMessage(message), { deadline: LIST_TIMEOUT_MS });
  }

  #onGap(): void {
    this.#isCurrent = false;
    this.server.onGap();
    this.peers.forgetCounts();
    this.announcer.repeatAll(true);
    this.announcer.failPendingUpdate();
  }
}
