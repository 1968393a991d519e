import { type ActorId, EXPIRY_MARK, TASK_MARK, taskIdOf } from '../encoding/actor-id.js';
import type { StoreVersion } from '../encoding/format.js';
import type { EncodedOutcome } from '../encoding/outcome.js';
import type { ActorRecord } from './actor-record.js';
import type { MessageId, OutgoingMessage, TaskFence } from './commands.js';
import { DeadLetterTable } from './dead-letter-table.js';
import type { ScratchSpace } from './file/key-value-file.js';
import { STORE_LIMITS } from './limits.js';
import { byDueTime, earlierOf, MessageHeap, orderBy } from './message-heap.js';
import { endsWithActor, isAppendedCallback, isSelfMessage, isTimer, MessageTable, type StoredMessage } from './message-table.js';
import { withParkedArguments } from './parked-arguments.js';
import type { FileHolder } from './row-table.js';
import { TimerTable } from './timer-table.js';

/** Delay between attempts of a message that finds the dead letters full, or of a timer that cannot wait for room in its inbox. */
const OVERFLOW_RETRY_MS = 60_000;
/** In version 2, the max number of fired timers of one class that wait for their turns. Version 3 limits their size instead. */
export const MAX_DUE_TIMERS_PER_CLASS = 50_000;

const NO_RERUNS: readonly string[] = [];
/** Stands for the sender of the callbacks that answer an actor's messages to itself. No actor has this id. */
const OWN_CALLBACKS = '';

interface QueuesOwner extends FileHolder {
  readonly version: StoreVersion;
  readonly scratch: ScratchSpace | undefined;
}

/** Returns a message without the notes on its current attempt. */
export const withNewAttempt = ({ neededBytes: _, unsupportedBy: __, pardons: ___, ...message }: StoredMessage): StoredMessage => ({
  ...message,
  reruns: NO_RERUNS,
});

/** The inboxes, pending timers and dead letters of all actors. A timer that fires moves to its actor's inbox. */
export class MessageQueues {
  readonly inboxes = new MessageTable((message) => this.#park(message));
  readonly timers: TimerTable;
  readonly deadLetters = new DeadLetterTable((letter) => this.#park(letter));
  /** The `sequence` of the last timer. Undefined in version 1, which does not order timers, and does not cancel dead letters. */
  lastSequence: number | undefined;
  readonly #isStored = (message: StoredMessage): boolean => this.inboxes.forActor(message.actor).get(message.key) === message;
  /** The messages that wait for a retry. */
  readonly #byDueTime = new MessageHeap(byDueTime, this.#isStored);
  /** The messages that wait for room. The smallest is first, so that one that never fits does not hold back the others. */
  readonly #byNeededBytes = new MessageHeap(
    orderBy(({ neededBytes = 0 }) => neededBytes),
    this.#isStored,
  );
  readonly #mayFire = (className: string): boolean => {
    const [{ version }, due] = [this.owner, this.inboxes.dueTimers.get(className)];
    if (version === 1 || due === undefined) return true;
    if (version === 2) return due.count < MAX_DUE_TIMERS_PER_CLASS;
    return due.bytes < STORE_LIMITS.dueTimerBytesPerClass || this.inboxes.dueTimerBytes < STORE_LIMITS.dueTimerBytes;
  };

  /** `onInboxChange` is called when an inbox may have a new message to deliver, or has lost one whose turn may be running. */
  constructor(
    private readonly owner: QueuesOwner,
    private readonly onInboxChange: (actor: ActorId) => void,
  ) {
    this.timers = new TimerTable(owner);
  }

  get bytes(): number {
    return this.inboxes.bytes + this.timers.bytes + this.deadLetters.bytes;
  }

  /** Numbers the pending timers of version 1. Those of one actor are stored in the order in which they were set. */
  switchToVersion2(): void {
    this.lastSequence = 0;
    for (const timer of this.timers.capture(undefined))
      if (this.timers.hasSeveral(timer.actor)) this.timers.set({ ...timer, sequence: ++this.lastSequence });
  }

  findDueMessage(actor: ActorId, { key, id }: MessageId): StoredMessage | undefined {
    const message = this.inboxes.forActor(actor).get(key);
    return message?.id === id && message.isDue ? message : undefined;
  }

  /** Returns true if this start of an actor's task is its current one. */
  isCurrentStart(actor: ActorId, fence: TaskFence): boolean {
    // Spec rule "commitTaskCall: the task is still stored"
    // Spec rule "commitTaskCall: the attempt is the current one"
    const task = this.findDueMessage(taskIdOf(actor, fence.key), fence);
    return task?.starts === fence.attempt && task.failedStart !== fence.attempt;
  }

  /** Yields the selected ones among an actor's messages, timers and tasks, without its dead letters. The caller may remove them meanwhile. */
  *select(actor: ActorId, isSelected: (message: StoredMessage) => boolean): Generator<StoredMessage, undefined> {
    for (const messages of [this.inboxes.forActor(actor).values(), this.timers.list(actor), this.inboxes.tasksOf(actor)])
      for (const message of messages) if (isSelected(message)) yield message;
  }

  /** Returns true if no earlier message of the same sender is in the inbox. */
  isFirstOfSender(message: StoredMessage): boolean {
    const sender = this.#followsSelfMessages(message) ? message.actor : this.#senderOf(message);
    // Another of the actor's own callbacks may have taken an earlier place while this one's turn ran.
    if (sender === undefined || sender === OWN_CALLBACKS) return true;
    for (const other of this.inboxes.forActor(message.actor).values())
      if (other === message || this.#senderOf(other) === sender) return other === message;
    return false;
  }

  /** Returns the sender among whose messages a message keeps its order. */
  #senderOf({ actor, sender, outcome }: StoredMessage): ActorId | undefined {
    // Spec rule "deliver: no earlier one of its kind is waiting"
    return outcome !== undefined && sender === actor && this.owner.version > 2 ? OWN_CALLBACKS : sender;
  }

  #followsSelfMessages(message: StoredMessage): boolean {
    // Spec rule "deliver: an appended callback follows the earlier requests"
    return this.owner.version > 3 && isAppendedCallback(message);
  }

  /** Lists the messages that can be delivered now. One that waits for a retry or for room holds back the later messages of its sender. */
  *listDeliverable(actor: ActorId): Generator<StoredMessage, undefined> {
    const heldBack = new Set<ActorId | undefined>();
    for (const message of this.inboxes.forActor(actor).values()) {
      const sender = this.#senderOf(message);
      if (!message.isDue || (this.#followsSelfMessages(message) && heldBack.has(actor))) heldBack.add(sender);
      else if (sender === undefined || !heldBack.has(sender)) yield message;
    }
  }

  /** `sender` is the actor's record after its commit. */
  enqueue(sender: ActorRecord, outgoing: OutgoingMessage, time: number): void {
    const { key, id, actor, method, args, delayMs, callbacks, maxAttempts, timeoutMs } = outgoing;
    const isMessage = delayMs === undefined;
    const isPending = !isMessage && timeoutMs === undefined;
    const date = this.lastSequence === undefined ? undefined : outgoing.dueAt;
    const message: StoredMessage = {
      key,
      id,
      actor: timeoutMs === undefined ? actor : taskIdOf(actor, key),
      sender: isMessage ? sender.actor : undefined,
      method,
      args,
      dueAt: date === undefined ? time + (delayMs ?? 0) : Math.max(time, date),
      isDue: !isPending,
      failures: 0,
      lastFailure: '',
      reruns: NO_RERUNS,
      sequence: isPending && this.lastSequence !== undefined ? ++this.lastSequence : undefined,
    };
    // Spec rule "replaceTask: the callback of the previous task is removed"
    if (!isMessage) this.cancel(actor, key);
    // Most messages have no settings, and need no memory for them. No incarnation of a deleted sender receives a callback.
    const senderIncarnation = sender.state === undefined ? -1 : sender.incarnation;
    const settings = (callbacks ?? maxAttempts ?? timeoutMs) !== undefined && { callbacks, maxAttempts, timeoutMs, senderIncarnation };
    const stored = settings ? { ...message, ...settings } : message;
    if (isPending) this.timers.set(stored);
    else this.addToInbox(stored);
  }

  addToInbox(added: StoredMessage): void {
    const message = this.inboxes.set(added);
    if (message.isDue) this.onInboxChange(message.actor);
    else if (message.neededBytes === undefined) this.#byDueTime.push(message, this.inboxes.bytes);
    else this.#byNeededBytes.push(message, this.inboxes.bytes);
  }

  /** Bounds the memory where no replicated rule does, as for the timers that a log of version 2 has fired. */
  #park(message: StoredMessage): StoredMessage {
    const isShort = this.inboxes.bytes + this.deadLetters.bytes > STORE_LIMITS.residentMessageBytes;
    const scratch = isShort && message.args.length >= STORE_LIMITS.parkedCharacters ? this.owner.scratch : undefined;
    return scratch === undefined ? message : withParkedArguments(message, scratch);
  }

  /** Cancels an actor's timer or task and its callback, even if that waits in an inbox or is a dead letter. */
  cancel(actor: ActorId, key: string): void {
    this.timers.delete(actor, key);
    this.inboxes.delete(actor, key);
    if (this.lastSequence === undefined) return;
    this.deadLetters.cancel(actor, (letter) => letter.key === key && endsWithActor(letter));
    // Spec rule "cancelTask: the task is removed"
    if (key.startsWith(TASK_MARK)) this.remove({ actor: taskIdOf(actor, key), key });
  }

  /** Removes an actor's timers, tasks and callbacks. */
  cancelAll(actor: ActorId): void {
    for (const message of this.select(actor, endsWithActor)) this.remove(message);
    if (this.lastSequence !== undefined) this.deadLetters.cancel(actor, endsWithActor);
  }

  /** Removes the messages that an actor has sent to itself, including the dead letters, and returns their number. */
  removeSelfMessages(actor: ActorId): number {
    const before = this.inboxes.size + this.deadLetters.size;
    for (const message of this.inboxes.forActor(actor).values()) if (isSelfMessage(message)) this.remove(message);
    this.deadLetters.cancel(actor, isSelfMessage);
    return before - this.inboxes.size - this.deadLetters.size;
  }

  /** Removes a message, timer or task before its turn has ended. */
  remove({ actor, key }: Pick<StoredMessage, 'actor' | 'key'>): void {
    this.timers.delete(actor, key);
    if (!this.inboxes.forActor(actor).has(key)) return;
    this.inboxes.delete(actor, key);
    this.onInboxChange(actor);
  }

  removeFromInbox({ actor, key }: StoredMessage): void {
    this.inboxes.delete(actor, key);
    if (this.inboxes.forActor(actor).size > 0) this.onInboxChange(actor);
  }

  /** Schedules the next attempt of a message, or makes it a dead letter if `retryInMs` is undefined. Never drops it. */
  retryOrDeadLetter(message: StoredMessage, lastFailure: EncodedOutcome, retryInMs: number | undefined, time: number): void {
    const failed = { ...message, failures: message.failures + 1, lastFailure, isDue: false, failedStart: message.starts };
    if (retryInMs === undefined && this.deadLetters.size < STORE_LIMITS.deadLetters) {
      this.removeFromInbox(message);
      this.deadLetters.add({ ...failed, dueAt: time });
    } else {
      const dueAt = time + (retryInMs ?? OVERFLOW_RETRY_MS);
      this.#suspend({ ...failed, dueAt }, dueAt);
    }
  }

  /** Lets a message wait in its inbox. If many timers already do, a timer is pending again until `dueAt`, and so can return to the disk. */
  #suspend(message: StoredMessage, dueAt: number): void {
    const hasRoom = this.owner.version < 3 || this.inboxes.suspendedTimerBytes < STORE_LIMITS.suspendedTimerBytes;
    if (hasRoom || !isTimer(message)) return this.addToInbox(message);
    this.removeFromInbox(message);
    this.timers.set({ ...withNewAttempt(message), dueAt, sequence: ++(this.lastSequence as number) });
  }

  /** Removes a dead letter, and appends it to its inbox if `requeues` is true. Returns false if there is no such letter. */
  removeDeadLetter(id: string, requeues: boolean, time: number): boolean {
    const letter = this.deadLetters.remove(id);
    if (letter === undefined) return false;
    // Without its timer, a history would keep its entries beyond `maxAge`.
    if (!requeues && !(this.owner.version > 2 && letter.key.startsWith(EXPIRY_MARK))) return true;
    // A timer keeps its name, so that it can still be cancelled. Version 1 gave up the name, and kept the letters of replaced timers.
    const key = this.lastSequence === undefined ? id : letter.key;
    const isReplaced = this.timers.get(letter.actor, key) !== undefined || this.inboxes.forActor(letter.actor).has(key);
    if (isReplaced && key !== id) return false;
    this.addToInbox({ ...withNewAttempt(letter), key, dueAt: time, isDue: true, failures: 0 });
    return true;
  }

  /** The log time at which the next timer or retry is due, or Infinity if there is none. */
  get nextDueAt(): number {
    return this.#nextDue?.dueAt ?? Number.POSITIVE_INFINITY;
  }

  get #nextDue(): StoredMessage | undefined {
    return earlierOf(this.#byDueTime.peek(), this.timers.first(this.#mayFire));
  }

  fireDueTimers(time: number): void {
    for (let i = 0; i < STORE_LIMITS.firedPerStep; i++) {
      const message = this.#nextDue;
      if (message === undefined || message.dueAt > time) return;
      this.timers.delete(message.actor, message.key);
      this.addToInbox({ ...message, isDue: true });
    }
  }

  get isWaitingForRoom(): boolean {
    return this.#byNeededBytes.peek() !== undefined;
  }

  /** Suspends a message whose turn needs more room than the store has. That does not count as a failure. */
  waitForRoom(message: StoredMessage, neededBytes: number, lastFailure: EncodedOutcome, time: number): void {
    this.#suspend({ ...withNewAttempt(message), isDue: false, lastFailure, neededBytes }, time + OVERFLOW_RETRY_MS);
  }

  /** Resumes the messages for which there is room. Each reserves that room, so that its turn does not run in vain again. */
  resumeWaiting(makeRoom: (bytes: number) => boolean): void {
    for (let next = this.#byNeededBytes.peek(); next !== undefined && makeRoom(next.neededBytes ?? 0); next = this.#byNeededBytes.peek())
      this.addToInbox({ ...next, isDue: true });
  }
}
