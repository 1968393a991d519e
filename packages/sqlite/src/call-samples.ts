import { readFileSync, writeFileSync } from 'node:fs';
import { ConfigurationError, msgpack } from '@synod/core';
import { contextOf } from '@synod/core/consensus';
import type { DatabaseDefinition, NamedCall } from './calls.js';
import type { Database } from './database.js';
import { withAccess } from './statement.js';

const MAX_SAMPLE_BYTES = 16 * 1024;
const MISSING_NAME = /(?:no such (?:column|table):|has no column named) "?(?:\w+\.)*(\w+)/;

type Sample = readonly [version: number, call: NamedCall];

const sampleCodec = msgpack<Sample>();
const fileCodec = msgpack<[key: string, sample: Uint8Array][]>();

/** Never throws, because the error would become the result of the call, on this node only. */
const encodeSample = (sample: Sample): Uint8Array | undefined => {
  try {
    return sampleCodec.encode(sample);
  } catch {
    return undefined;
  }
};

/** Returns the column or table that SQLite did not find, if that caused the error. */
const missingNameOf = (error: unknown): string | undefined =>
  error instanceof Error ? (MISSING_NAME.exec(error.message)?.[1] ?? missingNameOf(error.cause)) : undefined;

/**
 * Refuses a program whose functions of the active version already need the tables of a pending one. That happens when versions share an
 * ORM's table definition: the source text of the functions is unchanged, but an upgraded node would refuse calls that the others execute.
 * A file keeps one successful call of each write, which the next program tries when it starts. This is an early warning: replicas that
 * differ are detected with or without it.
 */
export class CallSamples {
  #samples: Map<string, Uint8Array> | undefined;
  /** The writes that this process has sampled, with the version that was active. */
  readonly #sampled = new Map<string, number>();

  constructor(
    private readonly path: string,
    private readonly rules: readonly DatabaseDefinition[],
  ) {}

  /** Calls `run`, which executes `call`. Stores the call if it is the first of its write that succeeds. */
  record<T>(version: number, call: NamedCall, run: () => T): T {
    const [name] = call;
    if (this.#sampled.get(name) === version) return run();
    // Encode first, because the function may modify its argument.
    const sample = encodeSample([version, call]);
    const result = run();
    this.#sampled.set(name, version);
    if (sample !== undefined && sample.length <= MAX_SAMPLE_BYTES) this.#store(name, sample);
    return result;
  }

  /** Runs the stored calls and rolls them back, if a migration is pending. Throws `ConfigurationError` (`BAD_VERSION`). */
  check(db: Database): void {
    const pending = this.rules.filter(({ version }) => version > db.version);
    const write = this.rules.find(({ version }) => version === db.version)?.write;
    if (pending.length === 0 || write === undefined) return;
    for (const [version, [name, argument]] of this.#read()) {
      const run = version === db.version && Object.hasOwn(write, name) ? write[name] : undefined;
      if (run === undefined) continue;
      const { digest } = db.runner;
      db.openDraft(this, false);
      try {
        const context = contextOf({ index: db.progress.next, time: Date.now() }, 0);
        withAccess(db.runner.toWrite, (tables) => run(tables, argument as never, context));
      } catch (cause) {
        const missing = missingNameOf(cause);
        const next = missing && pending.find(({ migrate }) => new RegExp(`\\b${missing}\\b`, 'i').test(migrate));
        if (next)
          throw new ConfigurationError(
            'BAD_VERSION',
            `write.${name} of version ${version} uses "${missing}", which only the migration to version ${next.version} adds, so this node would refuse calls that others execute. Give version ${version} its own table definitions, as they were. The data are unchanged, and the previous program can run again`,
            { cause },
          );
      } finally {
        db.runner.drafts.close();
        db.runner.digest = digest;
      }
    }
  }

  #load(): Map<string, Uint8Array> {
    try {
      this.#samples ??= new Map(fileCodec.decode(readFileSync(this.path)));
    } catch {
      // No call was stored yet, or a crash interrupted the write.
      this.#samples = new Map();
    }
    return this.#samples;
  }

  #read(): readonly Sample[] {
    try {
      return [...this.#load().values()].map((sample) => sampleCodec.decode(sample));
    } catch {
      // A damaged sample must not prevent the start.
      return [];
    }
  }

  #store(name: string, sample: Uint8Array): void {
    try {
      writeFileSync(this.path, fileCodec.encode([...this.#load().set(name, sample)]));
    } catch {
      // An error would become the result of the call, on this node only.
    }
  }
}
