import type { CommandCall } from '../messages/calls.js';
import type { MultiPaxosOptions } from '../shared/options.js';

/** The allowance for the framing of each command in a batch. */
export const COMMAND_OVERHEAD_BYTES = 4;

/** A proposer's bounded FIFO queue of commands that are not in flight, and so have had no effect. */
export class CommandQueue {
  #calls: CommandCall[] = [];
  #bytes = 0;

  constructor(private readonly limits: MultiPaxosOptions['queue']) {}

  get length(): number {
    return this.#calls.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Appends as many of the calls as fit, and returns their number. */
  add(calls: readonly CommandCall[]): number {
    const maxCount = Math.min(calls.length, this.limits.commands - this.#calls.length);
    let count = 0;
    for (; count < maxCount; count++) {
      const bytes = this.#bytes + (calls[count] as CommandCall).bytes.length;
      if (bytes > this.limits.bytes) break;
      this.#bytes = bytes;
    }
    if (this.#calls.length === 0) this.#calls = calls.slice(0, count);
    else for (let i = 0; i < count; i++) this.#calls.push(calls[i] as CommandCall);
    return count;
  }

  /** Returns calls to the front, regardless of the limits. */
  prepend(calls: readonly CommandCall[]): void {
    this.#calls = [...calls, ...this.#calls];
    for (const { bytes } of calls) this.#bytes += bytes.length;
  }

  some(matches: (call: CommandCall) => boolean): boolean {
    return this.#calls.some(matches);
  }

  remove(matches: (call: CommandCall) => boolean): readonly CommandCall[] {
    const [removed, kept]: [CommandCall[], CommandCall[]] = [[], []];
    for (const call of this.#calls) (matches(call) ? removed : kept).push(call);
    this.#calls = kept;
    for (const { bytes } of removed) this.#bytes -= bytes.length;
    return removed;
  }

  /** Removes and returns the oldest calls, until they reach `batchBytes` or a deadline differs from the first by more than `maxSpreadMs`. */
  takeBatch(batchBytes: number, maxSpreadMs: number): CommandCall[] {
    const calls = this.#calls;
    const head = calls[0] as CommandCall;
    let bytes = head.bytes.length;
    let end = 1;
    if (!head.isAlone)
      for (; end < calls.length && bytes + COMMAND_OVERHEAD_BYTES * end < batchBytes; end++) {
        const call = calls[end] as CommandCall;
        if (call.isAlone || Math.abs(call.deadline - head.deadline) > maxSpreadMs) break;
        bytes += call.bytes.length;
      }
    this.#bytes -= bytes;
    if (end < calls.length) return calls.splice(0, end);
    this.#calls = [];
    return calls;
  }
}
