import { type ActorId, actorOf } from '../encoding/actor-id.js';
import { endsWithActor, isSelfMessage, type StoredMessage, sizeOfMessage } from './message-table.js';

/** The messages and timers that have failed for good, by id. */
export class DeadLetterTable {
  bytes = 0;
  readonly #byId = new Map<string, StoredMessage>();
  /** The timers, tasks, callbacks and self-messages, by actor. */
  readonly #cancellable = new Map<ActorId, Set<StoredMessage>>();

  /** `park` returns the form in which a letter is kept. */
  constructor(private readonly park: (letter: StoredMessage) => StoredMessage) {}

  get size(): number {
    return this.#byId.size;
  }

  all(): StoredMessage[] {
    return [...this.#byId.values()];
  }

  add(message: StoredMessage): void {
    const letter = this.park(message);
    this.#byId.set(letter.id, letter);
    this.bytes += sizeOfMessage(letter);
    const actor = actorOf(letter.actor);
    if (endsWithActor(letter) || isSelfMessage(letter)) this.#cancellable.getOrInsertComputed(actor, () => new Set()).add(letter);
  }

  /** Returns the removed letter. */
  remove(id: string): StoredMessage | undefined {
    const letter = this.#byId.get(id);
    if (letter === undefined) return undefined;
    this.#byId.delete(id);
    this.bytes -= sizeOfMessage(letter);
    const actor = actorOf(letter.actor);
    const letters = this.#cancellable.get(actor);
    if (letters?.delete(letter) && letters.size === 0) this.#cancellable.delete(actor);
    return letter;
  }

  /** Removes the selected ones among an actor's timers, tasks, callbacks and self-messages. */
  cancel(actor: ActorId, isSelected: (letter: StoredMessage) => boolean): void {
    for (const letter of this.#cancellable.get(actor) ?? []) if (isSelected(letter)) this.remove(letter.id);
  }
}
