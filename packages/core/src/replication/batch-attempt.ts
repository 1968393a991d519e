import { extendDigest } from '../encoding/digest.js';
import { type CommandFailure, describeCommandPosition } from './apply-errors.js';
import { encodeResults, refusePromise } from './batch-results.js';
import { CapturedResults } from './captured-results.js';
import { CommandRunner, type CommandSource } from './command-runner.js';
import { MAX_DESCRIPTION_CHARACTERS } from './describe-commands.js';
import { describeValue } from './describe-value.js';
import type { ExecutorParts } from './executor.js';
import { KeyedBatch, type KeyRecords } from './idempotency/keyed-batch.js';
import type { CommandKey } from './idempotency/keyed-commands.js';
import type { Outcome } from './log/batch-encoding.js';
import type { LogPosition } from './state-machine.js';
import { suspendStackTraces } from './thrown-errors.js';
import { resultRulesOf } from './values/lossless-results.js';
import type { ManagedState, SlotTransaction } from './values/managed-state.js';
import { withResultLimit } from './values/result-limit.js';

/** The outcome of a command that threw. The error travels separately, because it may differ between replicas. */
export const THREW: Outcome = { ok: false, bytes: new Uint8Array(0), threw: true };

/** Number of throws in a batch that capture a stack, which costs ten times as much as the rest of an error. */
const MAX_STACKS_PER_BATCH = 8;

export const NO_REFUSALS: ReadonlyMap<number, Outcome> = new Map();

/** One attempt to execute the commands of a batch. */
export class BatchAttempt implements CommandSource {
  /** The commands that have no effect, with their outcomes. */
  refusals: ReadonlyMap<number, Outcome>;
  /** The commands whose error is their result, and these errors as encoded for the callers. */
  readonly threw: CommandFailure[] = [];
  readonly errors: (readonly [command: number, error: Uint8Array])[] = [];
  /** The commands that were undone, but may have succeeded on other replicas. */
  readonly undecided: CommandFailure[] = [];
  /** Present if a command has an idempotency key. */
  readonly keys: KeyedBatch | undefined;
  /** See `BatchOutcome.writes`. */
  writes: number[] | undefined;
  beforeCommand: ((command: number) => void) | undefined;
  readonly #captured: CapturedResults;
  readonly #mayChange: boolean;
  #pristine: readonly unknown[] | undefined;
  #restoreStackTraces: (() => void) | undefined;

  /** Returns undefined if the batch cannot be decoded. */
  static of(
    parts: ExecutorParts,
    payload: Uint8Array,
    excluded: ReadonlyMap<number, Outcome>,
    encodesEach: boolean,
    managed: ManagedState<unknown> | undefined,
    table: KeyRecords | undefined = managed?.idempotency,
  ): BatchAttempt | undefined {
    let commands: readonly unknown[];
    try {
      commands = parts.batches.commands.decodeAll(payload);
    } catch {
      return undefined;
    }
    const keys = parts.codecs.command.keyed?.keysIn(payload);
    // Below log format 11, a batch with a key is undecodable, as it is for earlier releases.
    if (keys !== undefined && table === undefined) return undefined;
    return new BatchAttempt(parts, payload, commands, excluded, encodesEach, managed, keys, table);
  }

  private constructor(
    private readonly parts: ExecutorParts,
    private readonly payload: Uint8Array,
    private readonly commands: readonly unknown[],
    private readonly excluded: ReadonlyMap<number, Outcome>,
    private readonly encodesEach: boolean,
    managed: ManagedState<unknown> | undefined,
    keys: readonly (CommandKey | undefined)[] | undefined,
    table: KeyRecords | undefined,
  ) {
    const { machine, codecs, batches } = parts;
    const nameOf = (command: number): string => `the command ${describeValue(commands[command], MAX_DESCRIPTION_CHARACTERS)}`;
    this.refusals = excluded;
    this.#captured = new CapturedResults(codecs.result, batches.results, new Array(commands.length), nameOf, resultRulesOf(managed));
    this.keys =
      keys &&
      table &&
      new KeyedBatch(keys, table, { results: this.#captured, resultBytes: parts.resultBytes, errors: this.errors, threw: THREW });
    this.#mayChange = machine.resultsAreOwn !== true;
  }

  get size(): number {
    return this.commands.length;
  }

  /** Returns the encoded results, or the command after which the state must be rolled back. */
  run(at: LogPosition, slot: SlotTransaction | undefined): Uint8Array | CommandFailure {
    return this.applyAll(at, slot) ?? this.encodeResults();
  }

  /** Returns the encoded results, or the first command whose result cannot be encoded. */
  encodeResults(): Uint8Array | CommandFailure {
    return encodeResults(this.#captured, this.commands.length, this.refusals, this.parts.resultBytes);
  }

  /** Applies the commands from `first` to before `end`. Stops at the first that throws and cannot be undone, and returns it. */
  applyAll(at: LogPosition, slot: SlotTransaction | undefined, first = 0, end = this.commands.length): CommandFailure | undefined {
    try {
      return withResultLimit(this.parts.resultBytes, () => this.#applyAll(at, slot, first, end));
    } finally {
      this.#restoreStackTraces?.();
    }
  }

  #applyAll(at: LogPosition, slot: SlotTransaction | undefined, first: number, end: number): CommandFailure | undefined {
    const { excluded } = this;
    const runner = new CommandRunner(this.parts.machine, this, slot);
    let refusals: Map<number, Outcome> | undefined;
    const writes = slot && (this.writes = [] as number[]);
    let digest = 0;
    for (let command = first; command < end; command++) {
      writes?.push(0);
      if (excluded !== NO_REFUSALS && excluded.has(command)) continue;
      if (this.keys?.answer(command)) continue;
      this.beforeCommand?.(command);
      const failure = runner.run(command, at);
      // The slot's own digest is a sum, which does not show which command has made a write.
      if (writes !== undefined) writes[command] = digest = extendDigest(digest + 1, failure === undefined ? slot!.digest : ~command) | 0;
      if (failure === undefined) continue;
      const { cause } = failure;
      this.refusals = refusals ??= new Map(this.refusals);
      refusals.set(command, failure.kind === 'unkept' ? { ok: false, bytes: failure.bytes, unkept: true } : THREW);
      if (failure.kind === 'threw') {
        if (this.threw.push({ command, cause }) === MAX_STACKS_PER_BATCH) this.#restoreStackTraces = suspendStackTraces();
        this.errors.push([command, failure.bytes]);
        this.keys?.recordError(command, at.time, cause, failure.bytes);
      } else if (!failure.isUndone) return { command, cause };
      else if (failure.kind === 'undecided') this.undecided.push({ command, cause });
    }
    return undefined;
  }

  apply(command: number, at: LogPosition): void {
    const { commands } = this;
    const result = this.parts.machine.apply(commands[command], at);
    if (typeof result === 'object' && result instanceof Promise) refusePromise(result);
    this.#captured.capture(command, result, this.#mayChange && command < commands.length - 1);
    if (this.encodesEach) this.#captured.outcome(command);
    this.keys?.recordResult(command, at.time);
  }

  decode(command: number): unknown {
    return (this.#pristine ??= this.parts.batches.commands.decodeAll(this.payload))[command];
  }

  positionOf(command: number, { index }: LogPosition): string {
    return describeCommandPosition(index, command);
  }
}
