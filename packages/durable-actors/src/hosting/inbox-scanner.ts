import type { RuntimeContext } from '../context/runtime-context.js';
import { type ActorId, isTask } from '../encoding/actor-id.js';
import type { StoredMessage } from '../store/message-table.js';
import { invokesAsyncMethod } from '../turns/turn-policy.js';
import type { ActivationScheduler } from './activation-scheduler.js';
import type { MessageOwnership } from './message-ownership.js';

const MAX_CHANGED_INBOXES = 10_000;
const MAX_INBOXES_PER_TICK = 5000;

/** Finds the inboxes that this host must deliver, and queues them for their actors. */
export class InboxScanner {
  /** The actors whose inboxes have changed since the last flush. */
  readonly #changedInboxes = new Set<ActorId>();
  /** The current scan of all inboxes. It finds the messages that could not be delivered when they arrived, or whose owner has failed. */
  #scan: Iterator<ActorId> | undefined;
  #needsScan = false;
  /** For each other node that leaves a message unclaimed, the actor of one such message. */
  readonly #awaited = new Map<string, ActorId>();

  constructor(
    private readonly context: RuntimeContext,
    private readonly scheduler: ActivationScheduler,
    private readonly ownership: MessageOwnership,
  ) {}

  /** True if some inbox, of any owner, may have a message to deliver. */
  get needsTicks(): boolean {
    return this.context.directory.isServing && (this.#needsScan || this.#scan !== undefined);
  }

  /** True if an inbox has changed since the last flush. */
  get hasChanges(): boolean {
    return this.#changedInboxes.size > 0;
  }

  requestScan(): void {
    this.#needsScan = true;
  }

  onInboxChange(actor: ActorId): void {
    if (this.#changedInboxes.size < MAX_CHANGED_INBOXES) this.#changedInboxes.add(actor);
    this.#needsScan = true;
    const activation = this.scheduler.activations.get(actor);
    if (activation?.isRunning) this.scheduler.scheduleActivation(activation);
    this.context.scheduleFlush();
  }

  /** Checks the inboxes that have changed. */
  flush(): void {
    // A node that does not serve yet needs ticks too, because it may have become a member meanwhile.
    if (this.#changedInboxes.size > 0) this.context.keepTicking();
    if (this.context.directory.isServing) for (const actor of this.#changedInboxes) this.#checkInbox(actor);
    this.#changedInboxes.clear();
  }

  /** Continues the scan. Returns the other nodes that own a message for an actor that they have not claimed. */
  tick(): ReadonlySet<string> {
    const { directory, replica } = this.context;
    const awaited = [...this.#awaited.values()];
    this.#awaited.clear();
    if (!directory.isServing) return new Set();
    // A scan may take many ticks, so the inboxes that were found unclaimed are checked again in each.
    for (const actor of awaited) this.#checkInbox(actor);
    if (this.#scan === undefined && this.#needsScan) [this.#scan, this.#needsScan] = [replica.tables.queues.inboxes.recipients(), false];
    for (let i = 0; i < MAX_INBOXES_PER_TICK && this.#scan !== undefined; i++) {
      const { done, value: actor } = this.#scan.next();
      if (done) this.#scan = undefined;
      else this.#checkInbox(actor);
    }
    return new Set(this.#awaited.keys());
  }

  /** Delivers an inbox if this host owns its first message. Otherwise notes if the owner has yet to claim the actor. */
  #checkInbox(actor: ActorId): void {
    const { context } = this;
    const { queues, hosts } = context.replica.tables;
    const message = queues.listDeliverable(actor).next().value;
    if (message === undefined) return;
    this.#needsScan = true;
    const owner = this.ownership.ownerOf(message);
    if (owner === context.self) return this.#deliverInbox(message);
    if (owner === undefined || this.#awaited.has(owner)) return;
    if (!hosts.claimsOn(actor).some(({ session }) => hosts.sessions.get(session)?.node === owner)) this.#awaited.set(owner, actor);
  }

  #deliverInbox(message: StoredMessage): void {
    const { context, scheduler } = this;
    const { actor } = message;
    if (scheduler.hasRoomFor(actor, isTask(actor) || invokesAsyncMethod(context, message))) scheduler.activate(actor).queue.addInbox();
  }
}
