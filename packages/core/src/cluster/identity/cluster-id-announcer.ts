import type { ActorContext } from '../../actor/actor.js';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { react } from '../../actor/react.js';
import type { Role } from '../../actor/role.js';
import { EagerCheckpointer } from '../../consensus/eager-checkpointer.js';
import { ANNOUNCER, type AnnouncerMessage } from '../messages/announcer.js';
import type { ClusterIdentity } from './cluster-identity.js';
import type { BootstrapSet } from './founding-nodes.js';
import { encodeIdentityRecord } from './stored-identity.js';

/** Initial time in ms that a node without a cluster id waits for other nodes to report theirs. */
const INITIAL_REPLY_TIMEOUT_MS = 500;
const MAX_REPLY_TIMEOUT_MS = 30_000;

/**
 * Persists the cluster id and announces changes of it to other nodes. Every frame has a header with its sender's cluster id, so an
 * announcement is an empty message that only causes a frame to be sent; any other traffic serves as well.
 */
export class ClusterIdAnnouncer implements Role<AnnouncerMessage> {
  readonly #checkpointer: EagerCheckpointer;
  #persisted: BootstrapSet | undefined;
  #timeoutMs = INITIAL_REPLY_TIMEOUT_MS;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<AnnouncerMessage>,
    private readonly identity: ClusterIdentity,
  ) {
    this.#persisted = identity.bootstrapSet;
    this.#checkpointer = new EagerCheckpointer(effects, () => this.#record);
  }

  start(): void {
    this.identity.tryBootstrap();
    this.#startReplyTimer();
  }

  /** The information was in the frame's cluster-id header, which has already been processed. */
  clusterIdAnnouncement(): void {}

  clusterIdUpdate(): void {
    const { bootstrapSet } = this.identity;
    if (bootstrapSet !== undefined && bootstrapSet !== this.#persisted) {
      this.#persisted = bootstrapSet;
      this.#persist();
    }
    const { self } = this.context;
    for (const node of this.identity.takeDueUpdate())
      if (node !== self.node) this.effects.send(this.context.address(ANNOUNCER, node), { kind: 'clusterIdAnnouncement' });
  }

  clusterIdWaitTimer(): void {
    this.identity.adoptIfUnanimous();
    this.#startReplyTimer();
  }

  checkpointed(): void {
    this.#checkpointer.checkpointed();
  }

  #persist(): void {
    this.effects.persist(this.#record);
    this.#checkpointer.persisted();
  }

  get #record(): Uint8Array {
    return encodeIdentityRecord(this.identity.bootstrapSet ?? new Map());
  }

  #startReplyTimer(): void {
    if (this.identity.bootstrapSet !== undefined) return;
    this.effects.startTimer('clusterIdWait', this.#timeoutMs, { kind: 'clusterIdWaitTimer' });
    this.#timeoutMs = Math.min(2 * this.#timeoutMs, MAX_REPLY_TIMEOUT_MS);
  }
}

export const addClusterIdAnnouncer = (system: ActorSystem, address: Address, identity: ClusterIdentity): void => {
  identity.onChange = () => void system.deliver({ from: address, to: address, message: { kind: 'clusterIdUpdate' } });
  const actor = react<AnnouncerMessage>((context, effects) => new ClusterIdAnnouncer(context, effects, identity));
  system.add(address, actor as Parameters<ActorSystem['add']>[1]);
};
