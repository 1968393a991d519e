import { type Command, nameOf, sizeOf } from '../command.js';

/** A 53-bit hash chain over all commands of a log, in order. Two logs with the same hash are considered equal. */
export type Hash = number;

export const EMPTY_LOG_HASH: Hash = 0;

const mix = (a: number, b: number): number => {
  let bits = Math.imul(a ^ (a >>> 16) ^ b, 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return (bits ^ (bits >>> 16)) >>> 0;
};

/**
 * Returns the hash of a log after a command is appended. A command is identified by its number and its proposer's incarnation,
 * which is random.
 */
const chainHash = (hash: Hash, { incarnation, number }: Command): Hash => {
  let low = hash >>> 0;
  let high = Math.floor(hash / 2 ** 32);
  for (const part of [incarnation >>> 0, Math.floor(incarnation / 2 ** 32), number >>> 0, Math.floor(number / 2 ** 32)]) {
    low = mix(low + 0x9e3779b9, part ^ high);
    high = mix(high + 0x7f4a7c15, part ^ low);
  }
  return (high & 0x1fffff) * 2 ** 32 + low;
};

/** Returns the hash chain for appending `commands` to a log whose hash is `before`: first `before`, then the hash after each command. */
export const hashesFrom = (before: Hash, commands: readonly Command[]): readonly Hash[] => {
  const hashes = [before];
  for (const command of commands) hashes.push(chainHash(hashes.at(-1) as Hash, command));
  return hashes;
};

/** The in-memory log of a replica from slot `first` on. Earlier commands are truncated, and only reflected in the state. */
export class HashChainedLog {
  #first = 0;
  #commands: Command[] = [];
  /** The hash of the truncated prefix, followed by the log's hash after each command. */
  #hashes: Hash[] = [EMPTY_LOG_HASH];
  readonly #slots = new Map<string, number>();

  /** The first slot that is not truncated. */
  get first(): number {
    return this.#first;
  }

  /** Number of commands, including truncated ones. */
  get length(): number {
    return this.#first + this.#commands.length;
  }

  get hash(): Hash {
    return this.#hashes.at(-1) as Hash;
  }

  /** Returns the hash of the first `length` commands, or undefined if it is not known here. */
  hashAt(length: number): Hash | undefined {
    return this.#hashes[length - this.#first];
  }

  slotOf(command: Pick<Command, 'incarnation' | 'number'>): number | undefined {
    return this.#slots.get(nameOf(command));
  }

  at(slot: number): Command {
    return this.#commands[slot - this.#first] as Command;
  }

  from(slot: number): readonly Command[] {
    return this.#commands.slice(slot - this.#first);
  }

  /** Returns the estimated encoded size in bytes of the log's commands from `slot` to the end. */
  bytesFrom(slot: number): number {
    return this.from(slot).reduce((bytes, command) => bytes + sizeOf(command), 0);
  }

  push(command: Command): void {
    this.#slots.set(nameOf(command), this.length);
    this.#hashes.push(chainHash(this.hash, command));
    this.#commands.push(command);
  }

  /** Removes all commands from slot `length` on. */
  truncateFrom(length: number): void {
    this.#unindex(this.#commands.splice(length - this.#first));
    this.#hashes.length = this.#commands.length + 1;
  }

  /** Log compaction: drops the commands below `slot` from memory. The remaining commands keep their slot numbers. */
  compact(slot: number): void {
    if (slot <= this.#first) return;
    this.#unindex(this.#commands.splice(0, slot - this.#first));
    this.#hashes.splice(0, slot - this.#first);
    this.#first = slot;
  }

  /** Empties the log and continues at slot `first`, after a snapshot whose log has this hash. */
  reset(first: number, hash: Hash): void {
    this.#first = first;
    this.#commands = [];
    this.#hashes = [hash];
    this.#slots.clear();
  }

  #unindex(commands: readonly Command[]): void {
    for (const command of commands) this.#slots.delete(nameOf(command));
  }
}
