import type { ActorId } from '../actor-id.js';
import { type StoredMessage, sizeOfMessage } from './message-table.js';

export const MAX_DEAD_LETTERS = 10_000;

/** The messages and timers that have failed for good, by id. */
export class DeadLetterTable {
  bytes = 0;
  readonly #byId = new Map<string, StoredMessage>();
  readonly #timersByActor = new Map<ActorId, Set<StoredMessage>>();

  get size(): number {
    return this.#byId.size;
  }

  all(): StoredMessage[] {
    return [...this.#byId.values()];
  }

  add(letter: StoredMessage): void {
    this.#byId.set(letter.id, letter);
    this.bytes += sizeOfMessage(letter);
    if (letter.sender === undefined)
      this.#timersByActor.set(letter.actor, (this.#timersByActor.get(letter.actor) ?? new Set()).add(letter));
  }

  /** Returns the removed letter. */
  remove(id: string): StoredMessage | undefined {
    const letter = this.#byId.get(id);
    if (letter === undefined) return undefined;
    this.#byId.delete(id);
    this.bytes -= sizeOfMessage(letter);
    const timers = this.#timersByActor.get(letter.actor);
    if (timers?.delete(letter) && timers.size === 0) this.#timersByActor.delete(letter.actor);
    return letter;
  }

  /** Removes an actor's timers with this key, or all of them. */
  removeTimers(actor: ActorId, key?: string): void {
    for (const letter of this.#timersByActor.get(actor) ?? []) if (key === undefined || letter.key === key) this.remove(letter.id);
  }
}
