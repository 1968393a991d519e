import type { Codec, StateMachine } from '@synod/core';
import { Container, type ContainerModule } from 'inversify';
import type { Random } from '../../packages/core/src/actor/random.js';
import type { Entry } from '../../packages/core/src/replication/log/entry.js';
import type { Replica } from '../../packages/core/src/replication/replica.js';

/* Drives a replica of this or of an earlier release, so it imports only types of Synod. */

/** The exports of a release that the driver needs. */
export interface Release {
  readonly Replica: typeof Replica;
  msgpack(): Codec<unknown>;
  encodeCommands(commands: readonly Uint8Array[]): Uint8Array;
}

const BLANK = { time: 0, session: 0, seq: 0, floor: 0, origin: '', learner: '', payload: new Uint8Array(0) };
const [NOOP, OPEN, BATCH, BARRIER] = [0, 2, 3, 4] as const;

/** Builds the entries of a log with one leader and one session. */
export class LogBuilder {
  readonly entries: Entry[] = [];
  #ballot: string | undefined;
  #session = 0;
  #seq = 0;

  constructor(private readonly release: Release) {}

  /** Format 1 has no barriers. */
  barrier(format: number, version?: number): Entry {
    if (format === 1) return this.#add({ ...BLANK, type: NOOP });
    this.#ballot = '1.a';
    return this.#add({ ...BLANK, type: BARRIER, payload: Uint8Array.of(format, ...(version === undefined ? [] : [0, 0, 0, version])) });
  }

  open(): Entry {
    this.#session = this.entries.length;
    return this.#add({ ...BLANK, type: OPEN, payload: new Uint8Array(16) });
  }

  batch(commands: readonly unknown[]): Entry {
    const payload = this.release.encodeCommands(commands.map((command) => this.release.msgpack().encode(command)));
    return this.#add({ ...BLANK, type: BATCH, session: this.#session, seq: ++this.#seq, floor: this.#seq, payload });
  }

  #add(entry: Entry): Entry {
    this.entries.push({ ...entry, firstBallot: this.#ballot });
    return this.entries.at(-1) as Entry;
  }
}

/** A replica of the state machine in a part that `state` returned. */
export class ReplicaDriver {
  readonly machine: StateMachine;
  readonly replica: Replica;
  readonly #codec: Codec<unknown>;

  constructor(release: Release, part: ContainerModule) {
    const container = new Container();
    container.load(part);
    const codec = release.msgpack();
    this.#codec = codec;
    this.machine = container.get(Symbol.for('@synod/core/state-machine'));
    this.replica = new release.Replica(this.machine, { command: codec, result: codec, query: codec, answer: codec });
  }

  /** Executes a slot, and again without the commands that threw. Returns their positions and the encoded results. */
  execute(entry: Entry): { readonly threw: readonly number[]; readonly results: Uint8Array | undefined } {
    const drafted = this.#drafted(entry);
    let outcome = this.replica.execute(drafted);
    const threw = outcome?.outcome === 'threw' ? outcome.threw.map(({ command }) => command) : [];
    if (threw.length > 0) outcome = this.replica.execute(entry, new Set(threw));
    return { threw, results: outcome?.outcome === 'executed' ? outcome.results : undefined };
  }

  /** Adds the draft that the entry's leader would have requested. Earlier releases have no drafts. */
  #drafted(entry: Entry): Entry {
    const { replica } = this;
    if (!replica.appliesDrafts) return entry;
    const random = { uint32: () => replica.next } as Random;
    const step = { index: replica.next, time: entry.time, random, entryBytes: Number.POSITIVE_INFINITY, isLastResort: true };
    if (entry.type === BATCH) return { ...entry, draft: replica.drafter.draft([entry], step)[0] };
    const version = entry.type === BARRIER ? (entry.payload[4] ?? 0) : 0;
    return version > replica.version ? { ...entry, draft: replica.drafter.draftMigration(version, step)[0] } : entry;
  }

  /** Throws if the query fails. */
  query(query: unknown): unknown {
    const { ok, bytes } = this.replica.query(this.#codec.encode(query));
    if (!ok) throw new Error(new TextDecoder().decode(bytes));
    return this.#codec.decode(bytes);
  }

  snapshot(): Uint8Array[] {
    return Array.from(this.replica.snapshot(), (piece) => Uint8Array.from(piece));
  }
}
