import type { ActorContext } from '../actor/actor.js';
import type { Effects } from '../actor/effect.js';
import { index, list, structure, u32 } from '../encoding/field-codecs.js';
import { emitEvent, logEvent } from '../status/events.js';
import { type BatchDigest, ExecutionError } from './command-executor.js';
import { REPLAY_ADVICE } from './replay-advice.js';
import { recordOf, recordsIn } from './storage-records.js';

/**
 * Messages that a role which records execution digests sends to itself. It must pass `digestTimer` to `ExecutionDigests.onIdleTimer`;
 * `digestsSynced` only reports a finished write, and needs no action.
 */
export type DigestMessage = { readonly kind: 'digestTimer' } | { readonly kind: 'digestsSynced' };

/** The recorded digest of one executed batch. */
interface RecordedDigest extends BatchDigest {
  /** The batch's slot or instance. */
  readonly position: number;
  /**
   * Identifies which batches were executed before this one. Speculative execution can differ between runs, so a replay is compared with
   * this digest only if its `history` is equal. Always 0 if only decided batches are executed.
   */
  readonly history: number;
}

/**
 * The type tag, in the first byte, of a storage record that holds digests. They are the role's only records written with `setAside`, which
 * does not hold back its messages.
 */
const DIGESTS_RECORD_KIND = 1;
const DIGEST_BYTES = 24;
const MAX_DIGESTS_PER_RECORD = 2048;
const IDLE_MS = 250;

const digestsField = list(structure<RecordedDigest>({ position: index, history: index, results: u32, writes: u32 }), DIGEST_BYTES);

/** Settings for the check that replaying the log after a restart gives the same results as the first execution. */
export interface DigestRules {
  readonly changedReplay: 'refuse' | 'accept';
  /**
   * Whether the digests of a replay's writes are compared, in addition to those of its results. Disable it if a replay may reorder batches
   * that commute: their results are the same in any order, but their writes need not be.
   */
  readonly comparesWrites: boolean;
}

/**
 * Detects that replaying the log after a restart gives other results or writes than the first execution, for example because the program
 * changed. It persists a digest of each batch that a `CommandExecutor` has executed since the last snapshot, and compares the replay with
 * it. Digests join the node's next log write, so they cost an fsync only when the node is idle.
 */
export class ExecutionDigests {
  /** The digest of each batch executed since the last snapshot, by its log slot or EPaxos instance. */
  readonly #digests = new Map<number, RecordedDigest>();
  /** The positions whose digests come from before this start and have not been compared yet. */
  readonly #unverified: Set<number>;
  #syncState: 'done' | 'busy' | 'idle' = 'done';

  /** Loads the digests that the role persisted before the restart. Throws `MalformedError`. */
  constructor(
    private readonly context: Pick<ActorContext, 'recovered' | 'logger'>,
    private readonly effects: Effects<DigestMessage>,
    private readonly rules: DigestRules,
  ) {
    for (const digest of recordsIn(context.recovered.aside, DIGESTS_RECORD_KIND, digestsField).flat())
      this.#digests.set(digest.position, digest);
    this.#unverified = new Set(this.#digests.keys());
  }

  /**
   * Verifies or records the digest of a batch. Call it after each batch that has one. `describe` names the batch. Throws `ExecutionError`
   * (`REPLAY_DIFFERS`).
   */
  verifyOrRecord(position: number, history: number, { results, writes }: BatchDigest, describe: () => string): void {
    const digest = { position, history, results, writes };
    const recorded = this.#digests.get(position);
    const isReplay = this.#unverified.delete(position);
    if (recorded?.history === history) {
      const sameWrites = recorded.writes === writes || !this.rules.comparesWrites;
      if (recorded.results === results && sameWrites) return;
      if (isReplay)
        this.#onMismatch(
          `replaying ${describe()} ${recorded.results === results ? 'changes the state differently' : 'returns different results'}`,
        );
    }
    this.#digests.set(position, digest);
    this.effects.setAsideLazily(recordOf(DIGESTS_RECORD_KIND, digestsField, [digest]));
    if (this.#syncState === 'done') this.#startTimer();
    this.#syncState = 'busy';
  }

  /**
   * Handles the idle timer: once no batch has been executed for a while, syncs the digests that were waiting for the node's next disk
   * write.
   */
  onIdleTimer(): void {
    if (this.#syncState === 'busy') {
      this.#syncState = 'idle';
      return this.#startTimer();
    }
    this.#syncState = 'done';
    this.effects.setAside(recordOf(DIGESTS_RECORD_KIND, digestsField, []), { kind: 'digestsSynced' });
  }

  /** Discards the digests of batches that a durable snapshot already includes, since those batches will never be replayed. */
  compact(isCovered: (position: number) => boolean): void {
    const { size } = this.#digests;
    for (const position of this.#digests.keys())
      if (isCovered(position)) {
        this.#digests.delete(position);
        this.#unverified.delete(position);
      }
    if (this.#digests.size < size) this.effects.clearAside({ [Symbol.iterator]: () => recordsOf([...this.#digests.values()]) });
  }

  #startTimer(): void {
    this.effects.startTimer('digests', IDLE_MS, { kind: 'digestTimer' });
  }

  #onMismatch(description: string): void {
    const mismatch = `${description} than when it was first executed`;
    if (this.rules.changedReplay !== 'accept')
      throw new ExecutionError(
        'REPLAY_DIFFERS',
        `${mismatch}. Either a command was changed, or it depends on a clock, on randomness or on something else outside the state. ${REPLAY_ADVICE}`,
      );
    this.#unverified.clear();
    const reason = `${mismatch}. The option changedReplay is 'accept', so the new outcome stands, here and in later commands`;
    emitEvent(this.effects, { event: 'replay differs', reason });
    logEvent(this.context.logger, 'replay differs', reason);
  }
}

function* recordsOf(digests: readonly RecordedDigest[]): Generator<Uint8Array> {
  for (let i = 0; i < digests.length; i += MAX_DIGESTS_PER_RECORD)
    yield recordOf(DIGESTS_RECORD_KIND, digestsField, digests.slice(i, i + MAX_DIGESTS_PER_RECORD));
}
