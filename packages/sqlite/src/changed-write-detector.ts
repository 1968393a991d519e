import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { digestText } from '@synod/core/consensus';
import { CallSamples } from './call-samples.js';
import type { DatabaseDefinition } from './calls.js';

/** Max log time in ms by which another node may have been ahead of this one at a crash. */
const MAX_LAG_MS = 1000;

type Digests = Readonly<Record<string, number>>;

const readDigests = (path: string): Digests | undefined => {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Digests;
  } catch {
    // The previous process shut down cleanly, or crashed before its first call.
    return undefined;
  }
};

/**
 * Detects write functions that were changed across a crash. After a crash, the log holds calls that another node has acknowledged and this
 * one has not executed. If a changed function refuses them on most nodes, divergence detection stops the one node that has the rows. A file
 * therefore keeps digests of the functions while a process runs, and the next process stops instead of refusing such a call.
 */
export class ChangedWriteDetector {
  readonly samples: CallSamples;
  readonly #own: Digests;
  readonly #startedAt = Date.now();
  #previous: Digests | undefined;
  /** The log time from which calls cannot predate the crash. */
  #end: number | undefined;
  #isRecorded = false;

  /** With `acceptsChanges`, no call is in doubt, and the digests of the crashed process are replaced. */
  constructor(
    private readonly path: string,
    rules: readonly DatabaseDefinition[],
    private readonly acceptsChanges = false,
  ) {
    const entries = rules.flatMap(({ version, write }) =>
      Object.entries(write).map(([name, run]) => [`${version} ${name}`, digestText(String(run))]),
    );
    this.samples = new CallSamples(join(dirname(path), 'samples.msgpack'), acceptsChanges ? [] : rules);
    this.#own = Object.fromEntries(entries) as Digests;
  }

  /**
   * Returns true if the call may predate a crash and its function has changed since. Must be called before each call that is not yet in the
   * database.
   */
  isInDoubt(version: number, name: string, time: number): boolean {
    if (this.#isRecorded) return false;
    if (this.#end === undefined && !this.acceptsChanges) this.#previous = readDigests(this.path);
    this.#end ??= Math.min(this.#startedAt, time + MAX_LAG_MS);
    const key = `${version} ${name}`;
    if (this.#previous !== undefined && time < this.#end) return this.#previous[key] !== this.#own[key];
    mkdirSync(dirname(this.path), { recursive: true });
    writeFileSync(this.path, JSON.stringify(this.#own));
    this.#isRecorded = true;
    return false;
  }

  /** Deletes the digest file after a clean close, when the database contains every executed call. */
  closed(): void {
    if ((this.#end !== undefined || this.acceptsChanges) && existsSync(this.path)) rmSync(this.path);
  }
}

export const changedWriteError = (name: string, cause: unknown): Error =>
  new Error(
    `write.${name} has changed since this node crashed, and now refuses a call that may have been acknowledged (${(cause as Error)?.message}). Run the previous program until it has caught up, and stop it with node.stop(). Or, if the function refuses the same calls as before, start once with sqlite({ settings: { changedReplay: 'accept' } })`,
    { cause },
  );
