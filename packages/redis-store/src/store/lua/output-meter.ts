import { constants } from 'node:buffer';
import { hasRulesOf } from '../behaviour-version.js';
import { type Interpreter, MEMORY_BYTES } from './interpreter.js';

/**
 * Bounds the string that a library function builds for Lua. It can be far larger than Lua's memory, because the input may refer to one
 * value many times. Below version 4 of the rules, the function must still run to its end, which decides the script's error and steps. So
 * it continues there, with empty parts.
 */
export class OutputMeter {
  /** The bytes of all parts so far, including the discarded ones. */
  length = 0;

  constructor(private readonly lua: Interpreter) {}

  /** Counts a part of the output. Returns it, or an empty string if the output no longer fits. */
  keep(part: string): string {
    this.length += part.length;
    if (this.length <= MEMORY_BYTES) return part;
    return hasRulesOf(4) ? this.lua.failToPush(this.length) : '';
  }

  /** Returns the length of the parts that were counted after `start`. Throws `RangeError` if V8 could not have joined them. */
  lengthSince(start: number): number {
    if (this.length - start > constants.MAX_STRING_LENGTH) throw new RangeError('Invalid string length');
    return this.length - start;
  }

  /** Pushes the output, which consists of all counted parts, onto Lua's stack. */
  push(state: number, output: string): void {
    if (this.length > MEMORY_BYTES) this.lua.failToPush(this.lengthSince(0));
    this.lua.pushText(state, output);
  }
}
