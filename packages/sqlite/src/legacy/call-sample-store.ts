import { readFileSync, writeFileSync } from 'node:fs';
import { ConfigurationError, msgpack } from '@synod/core';
import { contextOf } from '@synod/core/internal';
import { withAccess } from './cached-statement.js';
import type { DatabaseDefinition, NamedCall } from './call-types.js';
import { laterAddedName } from './missing-schema-names.js';
import type { NamedWriteDatabase } from './named-write-database.js';

const MAX_SAMPLE_BYTES = 16 * 1024;

type Sample = readonly [version: number, call: NamedCall];

const sampleCodec = msgpack<Sample>();
const fileCodec = msgpack<[key: string, sample: Uint8Array][]>();

/**
 * Encodes a sample of a write function call, or returns undefined if that fails. A thrown error would become the call's result on this node
 * alone, so this never throws.
 */
const encodeSample = (sample: Sample): Uint8Array | undefined => {
  try {
    return sampleCodec.encode(sample);
  } catch {
    return undefined;
  }
};

/**
 * Checks at startup that the active version's write functions do not already need tables or columns that only a pending migration adds.
 * That can happen when versions share an ORM's table definition, and an upgraded node would then refuse calls that the others execute.
 *
 * A file keeps one successful call of each write function, and the next program tries these calls before it runs. This is an early warning:
 * replicas that differ are detected with or without it.
 */
export class CallSampleStore {
  #samples: Map<string, Uint8Array> | undefined;
  /** The names of the write functions for which this process has sampled a call, each with the database version that was active. */
  readonly #sampled = new Map<string, number>();

  constructor(
    private readonly path: string,
    private readonly definitions: readonly DatabaseDefinition[],
  ) {}

  /**
   * Calls `run`, which executes `call`. If it is the first successful call of that write function in this version, stores it as a sample.
   */
  record<T>(version: number, call: NamedCall, run: () => T): T {
    const [name] = call;
    if (this.#sampled.get(name) === version) return run();
    // Encode the sample before running the call, because the write function may modify its argument.
    const sample = encodeSample([version, call]);
    const result = run();
    this.#sampled.set(name, version);
    if (sample !== undefined && sample.length <= MAX_SAMPLE_BYTES) this.#store(name, sample);
    return result;
  }

  /**
   * If a schema migration is pending, dry-runs the sampled calls to check that no write function already needs the new schema. Throws
   * `ConfigurationError` (`BAD_VERSION`).
   */
  check(db: NamedWriteDatabase): void {
    const pending = this.definitions.filter(({ version }) => version > db.version);
    const write = this.definitions.find(({ version }) => version === db.version)?.write;
    if (pending.length === 0 || write === undefined) return;
    for (const [version, [name, argument]] of this.#read()) {
      const run = version === db.version && Object.hasOwn(write, name) ? write[name] : undefined;
      if (run === undefined) continue;
      const { digest } = db.runner;
      db.beginDraft(this, false);
      try {
        const context = contextOf({ index: db.progress.next, time: Date.now() }, 0);
        withAccess(db.calls.writeAccess, (tables) => run(tables, argument as never, context));
      } catch (cause) {
        const missing = laterAddedName(cause, this.definitions, version);
        if (missing !== undefined)
          throw new ConfigurationError(
            'BAD_VERSION',
            `write.${name} of version ${version} uses "${missing.name}", which only the migration to version ${missing.version} adds, so this node would refuse calls that others execute. Give version ${version} its own table definitions, as they were. The data is unchanged, and the previous program can run again`,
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
      // Start without samples: the samples file does not exist yet, or a crash interrupted writing it.
      this.#samples = new Map();
    }
    return this.#samples;
  }

  #read(): readonly Sample[] {
    try {
      return [...this.#load().values()].map((sample) => sampleCodec.decode(sample));
    } catch {
      // Treat undecodable call samples as absent, so that they cannot keep the node from starting.
      return [];
    }
  }

  #store(name: string, sample: Uint8Array): void {
    try {
      writeFileSync(this.path, fileCodec.encode([...this.#load().set(name, sample)]));
    } catch {
      // Ignore a failure to store the sample. If thrown, the error would become the call's result on this node only, and replicas would
      // diverge.
    }
  }
}
