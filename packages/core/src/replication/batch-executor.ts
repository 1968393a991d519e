import { oneLine } from '../text/one-line.js';
import { type CommandFailure, describeCommandPosition, noEffectMessage, rollBackAfterThrow, stateNotKeptError } from './apply-errors.js';
import { CapturedResults } from './captured-results.js';
import type { BatchCodec, Codec } from './codec.js';
import { describeValue, shortened } from './divergence/first-difference.js';
import type { ExecutionRules } from './execution-rules.js';
import { indexesThatFit } from './indexes-that-fit.js';
import { encodeCombinedResults, encodeSeparateResults, type Outcome } from './log/batch.js';
import { TRACKED_FORMAT } from './log/entry.js';
import { RollbackLog } from './rollback-log.js';
import type { At, StateMachine, StateMachineCodecs } from './state-machine.js';
import { UNDECODABLE_COMMAND } from './undecodable.js';
import { isNotPlain } from './values/deep-copy.js';
import { outcomeWithin, sizeOfOutcome } from './values/lossless-results.js';
import { hasOwnState } from './values/wrapped-values.js';
import { unwrapManagedState } from './versions.js';

/** The batch codecs for commands and for their results. */
export interface CommandBatches {
  readonly commands: BatchCodec<unknown>;
  readonly results: BatchCodec<unknown>;
}

/** The outcome of executing a batch. */
export interface BatchOutcome {
  /** The encoded results. */
  readonly results: Uint8Array;
  /** The form of the results that replicas compare to detect divergence. */
  readonly compared: Uint8Array;
}

/** Max length in characters of a command's description in messages. */
const MAX_DESCRIPTION_CHARACTERS = 300;

const utf8 = new TextEncoder();

/**
 * The results of an undecodable batch. The wording is fixed, because a decoder's error message may differ between versions and results are
 * part of the replicated state.
 */
const UNDECODABLE = encodeSeparateResults([{ ok: false, bytes: utf8.encode(UNDECODABLE_COMMAND) }]);

/** Replaces a result that is too large for any message. Its caller would otherwise request it again and again. */
const WITHHELD: Outcome = { ok: false, bytes: utf8.encode('executed, but the result is too large to be told'), withheld: true };

/** The commands of a batch that have no effect, by index, with the outcome to return to each caller. */
type OutcomeOverrides = ReadonlyMap<number, Outcome>;

/**
 * The reason why a batch cannot be executed: a command for which the machine throws, or a value in the state that snapshots cannot
 * preserve.
 */
type BatchFailure = { readonly threw: CommandFailure } | { readonly lost: Error; readonly by?: number };

/**
 * Executes batches of commands on a state machine. If the machine throws, the state is rolled back to before the batch, including any
 * commands of it that were already applied.
 */
export class BatchExecutor {
  readonly history: RollbackLog;

  constructor(
    private readonly machine: StateMachine,
    private readonly codecs: StateMachineCodecs,
    private readonly batches: CommandBatches,
    private readonly resultBytes: number,
  ) {
    this.history = new RollbackLog(machine, (payload, { at, passedOver, rules }) => {
      const commands = this.batches.commands.decodeAll(payload);
      const held = rules === 'exact' ? unwrapManagedState(machine)?.legacy : undefined;
      held?.track();
      for (let i = 0; i < commands.length; i++) if (!passedOver?.has(i)) machine.apply(commands[i], at);
      held?.settle(at.index);
    });
    this.history.follow(this.history.format);
  }

  /**
   * Executes a batch and returns its results. If the state machine threw, rolls back to before the slot and returns the commands that threw
   * instead. `known` holds the indexes of commands to skip. Throws `ApplyError` if the state cannot be rolled back.
   */
  execute(
    payload: Uint8Array,
    at: At,
    known: ReadonlySet<number> | undefined,
    rules: ExecutionRules,
  ): BatchOutcome | readonly CommandFailure[] {
    if (this.isTooNew(this.codecs.command, payload)) return { results: UNDECODABLE, compared: UNDECODABLE };
    const threw: CommandFailure[] = [];
    const without = new Map<number, Outcome>();
    for (const command of known ?? []) without.set(command, threwOutcome(at, command));
    let isSought = false;
    for (;;) {
      let commands: readonly unknown[];
      try {
        commands = this.batches.commands.decodeAll(payload);
      } catch {
        return { results: UNDECODABLE, compared: UNDECODABLE };
      }
      const held = unwrapManagedState(this.machine);
      const slot = held?.beginSlot();
      const rollBack = (threw: CommandFailure): void => {
        slot?.rollback();
        // A wrapper may have restored the machine in the meantime, which replaces its value. The undo log does not cover a wrapper's own
        // state.
        if (slot === undefined || unwrapManagedState(this.machine) !== held || hasOwnState(this.machine)) this.#goBack(at, threw);
      };
      let done: BatchOutcome | BatchFailure;
      try {
        done = this.#attempt(commands, at, without, rules, isSought);
      } catch (error) {
        slot?.rollback();
        throw error;
      }
      if ('results' in done) {
        if (threw.length === 0) {
          slot?.commit();
          this.history.add({ payload, at, passedOver: without.size === 0 ? undefined : new Set(without.keys()), rules });
          return done;
        }
        this.history.leaveSlot();
        rollBack(threw.at(-1) as CommandFailure);
        return threw;
      }
      if ('threw' in done) {
        const { command, cause } = done.threw;
        if (this.machine.onDisk !== undefined) throw stateNotKeptError(at.index, cause);
        const found = { ...done.threw, what: this.textOf(commands[command]) };
        rollBack(found);
        threw.push(found);
        without.set(command, threwOutcome(at, command));
        continue;
      }
      // This failure is deterministic, so the other replicas need not be consulted.
      rollBack({ command: done.by ?? 0, cause: done.lost, what: this.describe(payload, done.by) });
      if (done.by !== undefined) without.set(done.by, { ok: false, bytes: utf8.encode(done.lost.message), unkept: true });
      isSought = done.by === undefined;
    }
  }

  #goBack({ index }: At, { command, cause, what }: CommandFailure): void {
    rollBackAfterThrow(this.history, describeCommandPosition(index, command, what), cause);
    // Discard the write digest, because the replayed commands belong to earlier slots.
    unwrapManagedState(this.machine)?.takeWriteDigest();
  }

  /** Returns true if the encoded commands or query need a newer format than the log has. */
  isTooNew({ olderLogs }: Codec<unknown>, bytes: Uint8Array): boolean {
    return this.history.format < TRACKED_FORMAT && olderLogs?.cannotHold(bytes) === true;
  }

  /** True if results are only encoded losslessly, so that no caller gets the lossy MessagePack form. */
  get onlyExactResults(): boolean {
    return this.history.format >= TRACKED_FORMAT && unwrapManagedState(this.machine) !== undefined;
  }

  /** Returns a truncated, human-readable description of a batch, or of one command in it. */
  describe(payload: Uint8Array, command?: number): string {
    try {
      const commands = this.batches.commands.decodeAll(payload);
      const one = commands.length === 1 ? 0 : command;
      if (one !== undefined) return this.textOf(commands[one]);
      if (this.codecs.command.describe === undefined) return describeValue(commands, MAX_DESCRIPTION_CHARACTERS);
      return shortened(`[${commands.map((each) => this.textOf(each)).join(', ')}]`, MAX_DESCRIPTION_CHARACTERS);
    } catch {
      return `${payload.length} bytes`;
    }
  }

  /** Returns a truncated, human-readable description of one decoded command. */
  textOf(command: unknown, maxCharacters = MAX_DESCRIPTION_CHARACTERS): string {
    try {
      const text = this.codecs.command.describe?.(command);
      if (text !== undefined) return shortened(oneLine(text), maxCharacters);
    } catch {
      // A faulty `describe` must not replace the error that is being reported.
    }
    return describeValue(command, maxCharacters);
  }

  /**
   * Makes one attempt to execute the batch. If `isSought` is true, checks the state after each command, to find the one that stores a value
   * that snapshots cannot preserve.
   */
  #attempt(
    commands: readonly unknown[],
    at: At,
    without: OutcomeOverrides,
    rules: ExecutionRules,
    isSought: boolean,
  ): BatchOutcome | BatchFailure {
    const held = rules === 'exact' ? unwrapManagedState(this.machine)?.legacy : undefined;
    const isTracked = unwrapManagedState(this.machine)?.isTracked === true;
    held?.track();
    const nameOf = (command: number): string => `the command ${describeValue(commands[command], MAX_DESCRIPTION_CHARACTERS)}`;
    const values = new Array<unknown>(commands.length);
    const taken = new CapturedResults(
      this.codecs.result,
      this.batches.results,
      values,
      rules === 'exact' ? nameOf : undefined,
      this.onlyExactResults,
    );
    const mayChange = this.machine.resultsAreOwn !== true;
    for (let command = 0; command < commands.length; command++) {
      if (without.has(command)) continue;
      try {
        const result = this.machine.apply(commands[command], at);
        if (rules === 'exact' && result instanceof Promise) refusePromise(result);
        taken.take(command, result, mayChange && command < commands.length - 1);
      } catch (cause) {
        return isTracked && isNotPlain(cause) ? { lost: cause, by: command } : { threw: { command, cause } };
      }
      const lost = isSought ? held?.lost : undefined;
      if (lost !== undefined) return { lost, by: command };
    }
    const results = this.#encode(taken, commands.length, without, rules);
    if (!(results instanceof Uint8Array)) return results;
    const lost = held?.settle(at.index);
    // If the search found no responsible command, the unsupported value predates this batch and has now been dropped.
    if (lost !== undefined && !isSought) return { lost };
    const last = rules === 'exact' ? undefined : taken.now;
    const compared = last && this.#encode(last, commands.length, without, rules);
    return { results, compared: compared instanceof Uint8Array ? compared : results };
  }

  #encode(taken: CapturedResults, count: number, without: OutcomeOverrides, rules: ExecutionRules): Uint8Array | BatchFailure {
    if (without.size === 0 && taken.areTogether) {
      try {
        const bytes = taken.encodeAll();
        if (bytes.length <= this.resultBytes) return encodeCombinedResults(bytes);
      } catch {
        // One of the results cannot be encoded, so fall back to encoding them one by one.
      }
    }
    const encoded: (Outcome | undefined)[] = [];
    for (let command = 0; command < count; command++) {
      try {
        encoded.push(without.has(command) ? undefined : taken.outcome(command));
      } catch (cause) {
        return { threw: { command, cause } };
      }
    }
    // Withhold the results that do not fit in a message.
    const sizes = encoded.map((outcome) => (outcome === undefined ? 0 : sizeOfOutcome(outcome)));
    const fit = rules === 'exact' ? indexesThatFit(sizes, this.resultBytes) : fittingInOrder(sizes, this.resultBytes);
    let left = this.resultBytes - sizes.reduce((sum, size, i) => (fit.has(i) ? sum + size : sum), 0);
    const outcomes = encoded.map((outcome, i) => {
      if (outcome === undefined) return without.get(i) as Outcome;
      if (fit.has(i)) return outcome;
      // The outcome may fit without the fallback encoding for other versions.
      const rest = outcomeWithin(left, outcome);
      if (rest !== undefined) left -= sizeOfOutcome(rest);
      return rest ?? WITHHELD;
    });
    return encodeSeparateResults(outcomes);
  }
}

/**
 * Selects the results that fit in `room` bytes, in batch order, as under the `as released` rules. A large result can crowd out later ones.
 */
const fittingInOrder = (sizes: readonly number[], room: number): ReadonlySet<number> => {
  const fit = new Set<number>();
  let left = room;
  for (const [place, size] of sizes.entries()) {
    if (size > left) continue;
    left -= size;
    fit.add(place);
  }
  return fit;
};

/**
 * Rejects a promise returned by a command. Promises are not awaited, so each replica would run the continuation at a different time, and
 * the caller would get no result.
 */
const refusePromise = (promise: Promise<unknown>): never => {
  // An unhandled rejection would terminate the process.
  promise.catch(() => {});
  throw new TypeError('it returned a Promise, which is never awaited. Do asynchronous work before submitting the command');
};

const threwOutcome = ({ index }: At, command: number): Outcome => ({
  ok: false,
  bytes: utf8.encode(noEffectMessage(`slot ${index}, command ${command} of its batch`)),
  threw: true,
});
