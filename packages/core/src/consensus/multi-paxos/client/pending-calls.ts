import { CallMemory } from '../../../wiring/call-memory.js';
import { type CommandCall, NO_INDEX, type QueryCall } from '../messages/calls.js';

/** The set of pending calls. Adding and removing cost only an array access, because both happen for every command. */
export class PendingCalls {
  /** The array keeps its length, because `pop` and `push` would shrink and regrow it with every batch. */
  readonly #calls: (CommandCall | QueryCall | undefined)[] = [];
  #size = 0;

  constructor(readonly memory = new CallMemory()) {}

  get size(): number {
    return this.#size;
  }

  add(call: CommandCall | QueryCall): void {
    this.memory.bytes += call.bytes.length;
    call.place = this.#size;
    this.#calls[this.#size++] = call;
  }

  has(call: CommandCall | QueryCall): boolean {
    return call.place !== NO_INDEX;
  }

  /** Removes a call. Returns false if it was not pending. */
  remove(call: CommandCall | QueryCall): boolean {
    if (call.place === NO_INDEX) return false;
    this.memory.bytes -= call.bytes.length;
    const last = this.#calls[--this.#size] as CommandCall | QueryCall;
    this.#calls[this.#size] = undefined;
    if (last !== call) {
      this.#calls[call.place] = last;
      last.place = call.place;
    }
    call.place = NO_INDEX;
    return true;
  }

  all(): readonly (CommandCall | QueryCall)[] {
    return this.#calls.slice(0, this.#size) as (CommandCall | QueryCall)[];
  }

  removeAll(): readonly (CommandCall | QueryCall)[] {
    const calls = this.#calls.splice(0, this.#size) as (CommandCall | QueryCall)[];
    this.#size = 0;
    for (const call of calls) {
      call.place = NO_INDEX;
      this.memory.bytes -= call.bytes.length;
    }
    return calls;
  }
}
