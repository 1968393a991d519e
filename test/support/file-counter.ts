import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogPosition, StateMachine, StateOnDisk } from '@synod/core';

interface Contents {
  total: number;
  /** The result of each slot, for commands that are replayed after a restart. Tests send one command at a time, so a slot has one result. */
  results: Record<number, number>;
}

const CHECKPOINT = 'in the file';

/** A counter whose state is a file. Each command adds its value times `factor`. */
export class FileCounter implements StateMachine<number, number, undefined, number> {
  readonly #file: string;
  closed = 0;

  constructor(
    readonly directory: string,
    private readonly factor = 1,
  ) {
    this.#file = join(directory, 'counter.json');
  }

  apply(by: number, { index }: LogPosition): number {
    const contents = this.#read();
    contents.results[index] ??= contents.total += by * this.factor;
    this.#write(contents);
    return contents.results[index];
  }

  /** For migrations. It adds, so that a migration into a directory that is not empty gives a wrong total. */
  add(amount: number): void {
    const contents = this.#read();
    this.#write({ ...contents, total: contents.total + amount });
  }

  query(): number {
    return this.#read().total;
  }

  snapshot(): Uint8Array[] {
    return [Buffer.from(JSON.stringify(this.#read()))];
  }

  restore([piece = new Uint8Array()]: Iterable<Uint8Array>): void {
    const text = Buffer.from(piece).toString();
    if (text !== CHECKPOINT) this.#write(JSON.parse(text));
  }

  readonly onDisk: StateOnDisk = {
    checkpoint: () => [Buffer.from(CHECKPOINT)],
    saved: () => {},
    bytes: () => (existsSync(this.#file) ? 100 : 0),
    close: () => void this.closed++,
  };

  #read(): Contents {
    return existsSync(this.#file) ? JSON.parse(readFileSync(this.#file, 'utf8')) : { total: 0, results: {} };
  }

  #write(contents: Contents): void {
    writeFileSync(`${this.#file}.new`, JSON.stringify(contents));
    renameSync(`${this.#file}.new`, this.#file);
  }
}
