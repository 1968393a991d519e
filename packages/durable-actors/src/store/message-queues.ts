import TinyQueue from 'tinyqueue';
import type { ActorId } from '../actor-id.js';
import type { EncodedOutcome } from '../outcome.js';
import type { MessageId, OutgoingMessage } from './commands.js';
import { MessageTable, type StoredMessage, sizeOfMessage } from './message-table.js';

export const MAX_DEAD_LETTERS = 10_000;
/** Delay between attempts of a message that would be a dead letter, if that list were not full. */
const OVERFLOW_RETRY_MS = 60_000;
/** Max number of timers that fire in one step, so that the node stays responsive if many are due at once. */
const MAX_FIRED_PER_STEP = 2000;
/** Min number of cancelled timers at which the heap is rebuilt without them. */
const MIN_GARBAGE_TO_REBUILD = 1024;

const NO_RERUNS: readonly string[] = [];

/** A total order, so that timers fire in the same order after a restore from a snapshot. */
const byDueTime = (a: StoredMessage, b: StoredMessage): number => a.dueAt - b.dueAt || (a.id < b.id ? -1 : Number(a.id > b.id));

/** The inboxes, pending timers and dead letters of all actors. A timer that fires moves to its actor's inbox. */
export class MessageQueues {
  readonly inboxes = new MessageTable();
  readonly timers = new MessageTable();
  readonly deadLetters = new Map<string, StoredMessage>();
  #deadLetterBytes = 0;
  /** The pending timers and the messages that wait for a retry. Cancelled entries stay until they reach the top. */
  #heap = new TinyQueue<StoredMessage>([], byDueTime);

  /** `onInboxChange` is called when an inbox may have a new message to deliver. */
  constructor(private readonly onInboxChange: (actor: ActorId) => void) {}

  get bytes(): number {
    return this.inboxes.bytes + this.timers.bytes + this.#deadLetterBytes;
  }

  findDueMessage(actor: ActorId, { key, id }: MessageId): StoredMessage | undefined {
    const message = this.inboxes.forActor(actor).get(key);
    return message?.id === id && message.isDue ? message : undefined;
  }

  /** Returns true if no earlier message of the same sender is in the inbox. */
  isFirstOfSender(message: StoredMessage): boolean {
    if (message.sender === undefined) return true;
    for (const other of this.inboxes.forActor(message.actor).values()) if (other.sender === message.sender) return other === message;
    return false;
  }

  /** Lists the messages that can be delivered now. One that waits for a retry holds back the later messages of its sender. */
  *listDeliverable(actor: ActorId): Generator<StoredMessage> {
    const heldBack = new Set<ActorId | undefined>();
    for (const message of this.inboxes.forActor(actor).values())
      if (!message.isDue) heldBack.add(message.sender);
      else if (message.sender === undefined || !heldBack.has(message.sender)) yield message;
  }

  enqueue(sender: ActorId, { key, id, actor, method, args, delayMs }: OutgoingMessage, time: number): void {
    const isDue = delayMs === undefined;
    const message: StoredMessage = {
      key,
      id,
      actor,
      sender: isDue ? sender : undefined,
      method,
      args,
      dueAt: time + (delayMs ?? 0),
      isDue,
      failures: 0,
      lastFailure: '',
      reruns: NO_RERUNS,
    };
    if (isDue) return this.insertMessage(this.inboxes, message);
    this.cancelTimer(actor, key);
    this.insertMessage(this.timers, message);
  }

  insertMessage(table: MessageTable, message: StoredMessage): void {
    table.set(message);
    if (message.isDue) return this.onInboxChange(message.actor);
    this.#heap.push(message);
    if (this.#heap.length > 2 * (this.timers.size + this.inboxes.size) + MIN_GARBAGE_TO_REBUILD)
      this.#heap = new TinyQueue(
        this.#heap.data.filter((entry) => this.#isStillScheduled(entry)),
        byDueTime,
      );
  }

  /** Cancels a timer, even if it has fired and waits in the inbox. */
  cancelTimer(actor: ActorId, key: string): void {
    this.timers.delete(actor, key);
    this.inboxes.delete(actor, key);
  }

  cancelAllTimers(actor: ActorId): void {
    for (const { key, sender } of [...this.timers.forActor(actor).values(), ...this.inboxes.forActor(actor).values()])
      if (sender === undefined) this.cancelTimer(actor, key);
  }

  removeFromInbox({ actor, key }: StoredMessage): void {
    this.inboxes.delete(actor, key);
    if (this.inboxes.forActor(actor).size > 0) this.onInboxChange(actor);
  }

  /** Schedules the next attempt of a message, or makes it a dead letter if `retryInMs` is undefined. Never drops it. */
  retryOrDeadLetter(message: StoredMessage, lastFailure: EncodedOutcome, retryInMs: number | undefined, time: number): void {
    const failed = { ...message, failures: message.failures + 1, lastFailure, isDue: false };
    if (retryInMs === undefined && this.deadLetters.size < MAX_DEAD_LETTERS) {
      this.removeFromInbox(message);
      this.addDeadLetter({ ...failed, dueAt: time });
    } else this.insertMessage(this.inboxes, { ...failed, dueAt: time + (retryInMs ?? OVERFLOW_RETRY_MS) });
  }

  addDeadLetter(letter: StoredMessage): void {
    this.deadLetters.set(letter.id, letter);
    this.#deadLetterBytes += sizeOfMessage(letter);
  }

  /** Removes a dead letter, and appends it to its inbox if `requeues` is true. Returns false if there is no such letter. */
  removeDeadLetter(id: string, requeues: boolean, time: number): boolean {
    const letter = this.deadLetters.get(id);
    if (letter === undefined) return false;
    this.deadLetters.delete(id);
    this.#deadLetterBytes -= sizeOfMessage(letter);
    // A timer gives up its name, which a newer timer may have by now.
    if (requeues) this.insertMessage(this.inboxes, { ...letter, key: id, dueAt: time, isDue: true, failures: 0, reruns: NO_RERUNS });
    return true;
  }

  /** Returns the timer or retry that is due next. */
  peekNextDue(): StoredMessage | undefined {
    for (let top = this.#heap.peek(); top !== undefined; top = this.#heap.peek()) {
      if (this.#isStillScheduled(top)) return top;
      this.#heap.pop();
    }
    return undefined;
  }

  fireDueTimers(time: number): void {
    for (let i = 0; i < MAX_FIRED_PER_STEP; i++) {
      const message = this.peekNextDue();
      if (message === undefined || message.dueAt > time) return;
      this.timers.delete(message.actor, message.key);
      this.insertMessage(this.inboxes, { ...message, isDue: true });
    }
  }

  #isStillScheduled(message: StoredMessage): boolean {
    const { actor, key } = message;
    return this.timers.forActor(actor).get(key) === message || this.inboxes.forActor(actor).get(key) === message;
  }
}
