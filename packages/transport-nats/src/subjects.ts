import { ConfigurationError, type NodeIdentity } from '@synod/core';
import { badAddress, isPlainName, senderOf, sharedNameOf } from '@synod/core/transport';

/** Max size in bytes of the encoded cluster name. The server limits control lines to 4 KiB. */
const MAX_CLUSTER_BYTES = 512;

/** Escapes a name as a single subject token. Distinct names give distinct tokens. */
const token = (name: string): string => encodeURIComponent(name).replace(/[.*]/g, (found) => (found === '.' ? '%2E' : '%2A'));

const isRecipient = (name: string): boolean => isPlainName(name) || sharedNameOf(name) !== undefined;

/**
 * The NATS subjects of a cluster. Each node has `synod.<cluster>.<node>` for its frames, and a presence subject below that for checking
 * whether it is running. One more subject carries broadcasts. A client instance uses the subjects of its shared name, and has a second pair
 * below them.
 */
export class Subjects {
  /** The subject for frames to this node. */
  readonly own: string;
  /** The presence subject, on which a starting node asks whether its id is already in use. */
  readonly presence: string;
  /** The subjects that only this client instance subscribes to. */
  readonly instance: { readonly own: string; readonly presence: string } | undefined;
  /** The broadcast subject. It cannot collide with a node name. */
  readonly broadcast: string;
  readonly #prefix: string;
  readonly #self: string;
  /** Cached subjects of known nodes, to avoid building one for each frame. */
  readonly #subjectByNode: Map<string, string>;
  /** Nodes that this node has stopped sending to (`forget`), and that have sent nothing since. */
  readonly #forgotten = new Set<string>();

  /** Throws `ConfigurationError` if the cluster's name cannot be part of a subject. */
  constructor({ self, cluster, topology }: NodeIdentity) {
    const name = typeof cluster === 'string' && !/\p{Surrogate}/u.test(cluster) ? token(cluster) : '';
    if (name === '' || name.length > MAX_CLUSTER_BYTES)
      throw new ConfigurationError(
        'BAD_CLUSTER_NAME',
        `natsTransport: the cluster’s name is ${JSON.stringify(cluster)}; allowed: 1 to ${MAX_CLUSTER_BYTES} bytes, as it is part of every subject`,
      );
    this.#prefix = `synod.${name}.`;
    this.#self = self;
    const sharedName = sharedNameOf(self);
    this.own = this.#prefix + (sharedName ?? self);
    this.instance = sharedName === undefined ? undefined : { own: this.#prefix + self, presence: this.presenceOf(self) };
    this.presence = `${this.own}.here`;
    this.broadcast = `${this.#prefix}~all`;
    this.#subjectByNode = new Map(topology.nodes.map((node) => [node, this.#prefix + node]));
  }

  /** Returns another node's subject. Undefined for this node, a node removed with `forget`, or an invalid node id. */
  of(node: string): string | undefined {
    if (node === this.#self || this.#forgotten.has(node)) return undefined;
    return this.#subjectByNode.get(node) ?? (isRecipient(node) ? this.#prefix + node : undefined);
  }

  /** Returns another node's presence subject. Throws `SynodError` `BAD_ADDRESS` for an invalid node id. */
  presenceOf(node: string): string {
    if (typeof node !== 'string' || !isRecipient(node))
      throw badAddress(node, 'the name of a node; NATS servers belong in the option servers');
    return `${this.#prefix}${node}.here`;
  }

  /**
   * True if `subject` is a valid reply subject for a node of this cluster. This keeps outsiders from choosing where this node publishes.
   */
  isReply(subject: string | undefined, requestId: string): subject is string {
    if (!subject?.startsWith(this.#prefix)) return false;
    const [node = '', ...rest] = subject.slice(this.#prefix.length).split('.');
    return isPlainName(node) && rest.join('.') === `here.${requestId}`;
  }

  /**
   * Makes a node reachable, also after `forget`. Throws `SynodError` `BAD_ADDRESS` unless the address `at` is the node's name, since NATS
   * has no other addresses.
   */
  reach(node: string, at: string): void {
    this.presenceOf(at);
    if (at !== node) throw badAddress(at, `${JSON.stringify(node)}: over NATS a node is reached by its name`);
    this.#forgotten.delete(node);
    this.#subjectByNode.set(node, this.#prefix + node);
  }

  /** True if the topology lists the node, or it was passed to `reach`. */
  isKnown(node: string): boolean {
    return this.#subjectByNode.has(node);
  }

  forget(node: string): void {
    this.#subjectByNode.delete(node);
    this.#forgotten.add(node);
  }

  /** Makes the sender of a frame reachable again if it was removed with `forget`, so that it can be answered. */
  onFrame(frame: Uint8Array): void {
    if (this.#forgotten.size > 0) this.#forgotten.delete(senderOf(frame) ?? '');
  }
}
