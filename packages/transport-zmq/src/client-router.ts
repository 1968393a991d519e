import type { NodeIdentity } from '@synod/core';
import { ControlFrames, DROP_REASONS, type DropCounter, isPlainName, senderOf, sharedNameOf } from '@synod/core/transport';
import type { Router } from 'zeromq';
import { ANNOUNCE_ENDPOINT, CLUSTER_NAME, IDENTITY_REQUEST } from './control-frames.js';

/** The max length of a control frame's text. */
const MAX_NAME_CHARACTERS = 180;

/**
 * Routes frames to the clients connected to this node's `clientBind` endpoint. A client is registered when a frame from it arrives,
 * starting with the empty one that it sends on connect. The least recently seen clients are evicted first.
 */
export class ClientRouter {
  readonly #clients = new Map<string, { readonly id: Buffer; readonly socket: Router }>();
  readonly #controlFrames: ControlFrames;
  readonly #clusterName: string;

  constructor(
    { self, cluster }: Pick<NodeIdentity, 'self' | 'cluster'>,
    private readonly maxClients: number,
    /** Returns true if the name belongs to a cluster node. A client that uses such a name is refused, because nodes connect to `bind`. */
    private readonly isNode: (name: string) => boolean,
    private readonly dropCounter: DropCounter,
  ) {
    this.#controlFrames = new ControlFrames(self, cluster);
    this.#clusterName = cluster.replace(/[^ -~]/g, '?').slice(0, MAX_NAME_CHARACTERS);
  }

  /**
   * Registers the sender of a message and returns its frame. Returns undefined if the message is refused, or is the empty frame with which
   * a client announces itself.
   */
  admit([id, frame, ...more]: readonly Buffer[], socket: Router): Uint8Array | undefined {
    const client = id!.toString('latin1');
    if (frame === undefined || more.length > 0 || !isPlainName(client))
      this.dropCounter.refused('at the client endpoint: not a client frame');
    else if (this.isNode(client)) this.dropCounter.refused(`at the client endpoint: a client under the name of the listed node ${client}`);
    else {
      this.#clients.delete(client);
      this.#clients.set(client, { id: id!, socket });
      if (this.#clients.size > this.maxClients) this.#clients.delete(this.#clients.keys().next().value!);
      if (frame.length > 0 && this.#checkSender(client, frame)) return frame;
    }
    return undefined;
  }

  has(client: string): boolean {
    return this.#clients.has(client);
  }

  /** Sends a frame to a client. Returns false if the client is unknown or the send throws. */
  send(client: string, frame: Uint8Array): boolean {
    const route = this.#clients.get(client);
    if (route === undefined) {
      this.dropCounter.dropped(client, DROP_REASONS.unknownNode);
      return false;
    }
    try {
      route.socket.send([route.id, frame]).catch((error: { code?: string }) => this.#onSendFailed(client, error.code));
      return true;
    } catch (error) {
      this.#onSendFailed(client, (error as { code?: string }).code);
      return false;
    }
  }

  close(): void {
    this.#clients.clear();
  }

  /** Returns false for a frame that only a node may send. Also answers a control frame of another cluster with this cluster's name. */
  #checkSender(client: string, frame: Uint8Array): boolean {
    const sender = senderOf(frame);
    // A frame without a sender is discarded by the node.
    if (sender === undefined || sender === client) return true;
    const { from = sender, sign, text = '' } = this.#controlFrames.read(frame) ?? {};
    const hasEndpoint = sign === ANNOUNCE_ENDPOINT || (sign === IDENTITY_REQUEST && text.includes(' '));
    if (this.isNode(sharedNameOf(from) ?? from)) this.dropCounter.refused(`at the client endpoint: a frame in the name of node ${from}`);
    else if (hasEndpoint) this.dropCounter.refused("at the client endpoint: a frame that announces a node's endpoint");
    else {
      const reply = this.#controlFrames.writeToOtherCluster(frame, CLUSTER_NAME, this.#clusterName);
      if (reply !== undefined) this.send(client, reply);
      return true;
    }
    return false;
  }

  #onSendFailed(client: string, code: string | undefined): void {
    if (code === 'EAGAIN') return this.dropCounter.dropped(client, 'queue full');
    this.#clients.delete(client);
    this.dropCounter.dropped(client, code === 'EHOSTUNREACH' ? 'client gone' : `the socket failed: ${code}`);
  }
}
