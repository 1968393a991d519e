import type { LogPosition, StateMachine } from '@synod/core';
import { digestText, extendDigest } from '@synod/core/internal';

/** The application code of a `VerifiedList`: returns the item to append for a command, or undefined to append nothing. */
export type Program = (command: string) => string | undefined;

export const ORIGINAL: Program = (command) => command;
/** A program that was changed without a new version, and now skips every write. */
export const SKIPPING: Program = () => undefined;
/** A program that was changed without a new version, and now writes other items. */
export const CHANGED: Program = (command) => `${command}!`;

/** A stand-in for a database with named writes. A skipped write does not show in the result, so only the checksum reveals it. */
export class VerifiedList implements StateMachine<string, string | null, null, string[]> {
  #items: string[] = [];
  #checksum = 0;
  #end = 0;

  readonly verification = { end: () => this.#end, checksum: () => this.#checksum, slotDigest: () => this.#checksum };
  readonly repair = {
    damage: () => undefined,
    setAside: () => {},
    scan: () => {
      const contents = this.digest();
      return { step: () => contents, close: () => {} };
    },
  };

  constructor(private readonly program: Program) {}

  /** Returns the appended item if it differs from the command. */
  apply(command: string, { index }: LogPosition): string | null {
    this.#end = index + 1;
    const item = this.program(command);
    if (item !== undefined) this.#append(item);
    return item === command ? null : (item ?? null);
  }

  #append(item: string): void {
    this.#items.push(item);
    this.#checksum = extendDigest(this.#checksum, digestText(item)) >>> 0;
  }

  query(): string[] {
    return [...this.#items];
  }

  digest(): string {
    return String(this.#checksum);
  }

  snapshot(): Uint8Array[] {
    return [Buffer.from(JSON.stringify(this.#items))];
  }

  restore(chunks: Iterable<Uint8Array>): void {
    [this.#items, this.#checksum] = [[], 0];
    for (const item of JSON.parse(Buffer.concat([...chunks]).toString()) as string[]) this.#append(item);
  }
}
