import type { ActorContext } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { type Role, react } from '../../actor/react.js';
import type { ActorSystem } from '../../actor/system.js';
import { EagerCheckpointer } from '../../consensus/eager-checkpointer.js';
import { type BootstrapSet, bootstrapSetField, encodeField } from './bootstrap-set.js';
import type { ClusterIdentity } from './cluster-identity.js';
import { ANNOUNCER, type AnnouncerMessage } from './messages.js';

/** Initial time in ms to wait for other nodes to answer a new node. Each later wait doubles, up to `MAX_REPLY_TIMEOUT_MS`. */
const INITIAL_REPLY_TIMEOUT_MS = 500;
const MAX_REPLY_TIMEOUT_MS = 30_000;

/**
 * Persists the cluster id and announces changes of it to other nodes. Every frame introduces its sender, so an announcement only needs to
 * cause a frame, and any other traffic serves as well.
 */
export class ClusterIdAnnouncer implements Role<AnnouncerMessage> {
  readonly #state: EagerCheckpointer;
  #kept: BootstrapSet | undefined;
  #pause = INITIAL_REPLY_TIMEOUT_MS;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<AnnouncerMessage>,
    private readonly identity: ClusterIdentity,
  ) {
    this.#kept = identity.known;
    this.#state = new EagerCheckpointer(effects, () => encodeField(bootstrapSetField, identity.known ?? new Map()));
  }

  start(): void {
    this.identity.look();
    this.#wait();
  }

  /** Does nothing: the frame's introduction carried the information. */
  introduced(): void {}

  identityNews(): void {
    const { known } = this.identity;
    if (known !== undefined && known !== this.#kept) {
      this.#kept = known;
      this.effects.persist(encodeField(bootstrapSetField, known));
      this.#state.persisted();
    }
    const { self } = this.context;
    for (const node of this.identity.takeWaiting())
      if (node !== self.node) this.effects.send(this.context.address(ANNOUNCER, node), { kind: 'introduced' });
  }

  patienceTimer(): void {
    this.identity.believe();
    this.#wait();
  }

  checkpointed(): void {
    this.#state.checkpointed();
  }

  #wait(): void {
    if (this.identity.known !== undefined) return;
    this.effects.startTimer('patience', this.#pause, { kind: 'patienceTimer' });
    this.#pause = Math.min(2 * this.#pause, MAX_REPLY_TIMEOUT_MS);
  }
}

/** Adds the introducer to a node. */
export const addClusterIdAnnouncer = (system: ActorSystem, address: Address, identity: ClusterIdentity): void => {
  identity.changed = () => void system.deliver({ from: address, to: address, message: { kind: 'identityNews' } });
  const actor = react<AnnouncerMessage>((context, effects) => new ClusterIdAnnouncer(context, effects, identity));
  system.add(address, actor as Parameters<ActorSystem['add']>[1]);
};
