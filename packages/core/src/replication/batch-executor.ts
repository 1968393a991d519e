import { oneLine } from '../text/sanitize-line.js';
import { type CommandFailure, describeCommandPosition, noEffectMessage, rollBackAfterThrow, stateNotKeptError } from './apply-errors.js';
import { CapturedResults } from './captured-results.js';
import type { BatchCodec, Codec } from './codec.js';
import { describeValue, shortened } from './divergence/first-difference.js';
import type { ExecutionRules } from './execution-rules.js';
import { encodeCombinedResults, encodeSeparateResults, type Outcome } from './log/batch-encoding.js';
import { TRACKED_FORMAT } from './log/entry.js';
import { RollbackLog } from './rollback-log.js';
import { indexesThatFit } from './select-by-size.js';
import type { At, StateMachine, StateMachineCodecs } from './state-machine.js';
import { UNDECODABLE_COMMAND } from './undecodable-calls.js';
import { isNotPlain } from './values/deep-copy.js';
import { outcomeWithin, sizeOfOutcome } from './values/lossless-results.js';
import type { ManagedState, SlotTransaction } from './values/managed-state.js';
import { hasOwnState } from './values/wrapper-registry.js';
import { unwrapManagedState } from './versioned-machine.js';

/** The batch codecs for commands and for their results. */
export interface CommandBatches {
  readonly commands: BatchCodec<unknown>;
  readonly results: BatchCodec<unknown>;
}

/** The outcome of executing a batch. */
export interface BatchOutcome {
  /** The results of the batch's commands, encoded as they are sent to the callers. Never a view of a larger buffer. */
  readonly results: Uint8Array;
  /**
   * The encoded results that replicas compare to detect divergence. Before log format 7, they may include mutations by later commands of
   * the batch.
   */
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

/**
 * The outcome sent in place of a result that is too large for any message. Without a reply, the caller would request the result again and
 * again.
 */
const WITHHELD: Outcome = { ok: false, bytes: utf8.encode('executed, but the result is too large to be told'), withheld: true };

/** The commands of a batch that have no effect, by index, with the outcome to return to each caller. */
type OutcomeOverrides = ReadonlyMap<number, Outcome>;

const NO_OVERRIDES: OutcomeOverrides = new Map();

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
      const managed = rules === 'exact' ? unwrapManagedState(machine)?.legacy : undefined;
      managed?.track();
      for (let i = 0; i < commands.length; i++) if (!passedOver?.has(i)) machine.apply(commands[i], at);
      managed?.settle(at.index);
    });
    this.history.setFormat(this.history.format);
  }

  /**
   * Executes a batch and returns its results. If the state machine threw, rolls back to before the slot and returns the commands that threw
   * instead. `skipped` holds the indexes of commands to skip. Throws `ApplyError` if the state cannot be rolled back.
   */
  execute(
    payload: Uint8Array,
    at: At,
    skipped: ReadonlySet<number> | undefined,
    rules: ExecutionRules,
  ): BatchOutcome | readonly CommandFailure[] {
    if (this.isTooNew(this.codecs.command, payload)) return { results: UNDECODABLE, compared: UNDECODABLE };
    const threw: CommandFailure[] = [];
    let overrides: Map<number, Outcome> | undefined;
    if (skipped !== undefined) for (const command of skipped) (overrides ??= new Map()).set(command, threwOutcome(at, command));
    let checksEachCommand = false;
    for (;;) {
      let commands: readonly unknown[];
      try {
        commands = this.batches.commands.decodeAll(payload);
      } catch {
        return { results: UNDECODABLE, compared: UNDECODABLE };
      }
      const managed = unwrapManagedState(this.machine);
      const slot = managed?.beginSlot();
      let attempt: BatchOutcome | BatchFailure;
      try {
        attempt = this.#attempt(commands, at, managed, overrides ?? NO_OVERRIDES, rules, checksEachCommand);
      } catch (error) {
        slot?.rollback();
        throw error;
      }
      if ('results' in attempt) {
        if (threw.length === 0) {
          slot?.commit();
          this.history.add({ payload, at, passedOver: overrides && new Set(overrides.keys()), rules });
          return attempt;
        }
        this.history.discardSlot();
        this.#rollBack(slot, managed, at, threw.at(-1) as CommandFailure);
        return threw;
      }
      if ('threw' in attempt) {
        const { command, cause } = attempt.threw;
        if (this.machine.onDisk !== undefined) throw stateNotKeptError(at.index, cause);
        const found = { ...attempt.threw, what: this.describeCommand(commands[command]) };
        this.#rollBack(slot, managed, at, found);
        threw.push(found);
        (overrides ??= new Map()).set(command, threwOutcome(at, command));
        continue;
      }
      // A command stored a value that snapshots cannot preserve. That happens on every replica alike, so refuse the command without
      // consulting the others.
      this.#rollBack(slot, managed, at, { command: attempt.by ?? 0, cause: attempt.lost, what: this.describe(payload, attempt.by) });
      if (attempt.by !== undefined)
        (overrides ??= new Map<number, Outcome>()).set(attempt.by, { ok: false, bytes: utf8.encode(attempt.lost.message), unkept: true });
      checksEachCommand = attempt.by === undefined;
    }
  }

  #rollBack(
    slot: SlotTransaction | undefined,
    managed: ManagedState<unknown> | undefined,
    { index }: At,
    { command, cause, what }: CommandFailure,
  ): void {
    slot?.rollback();
    // Roll back from a copy of the state if undoing the slot's tracked writes is not enough: writes are not tracked, or a user's wrapper
    // around the state machine has restored the value or has state of its own.
    if (slot !== undefined && unwrapManagedState(this.machine) === managed && !hasOwnState(this.machine)) return;
    rollBackAfterThrow(this.history, describeCommandPosition(index, command, what), cause);
    // The rollback replayed commands of earlier slots. Discard the digest of their writes, which must not be attributed to this slot when
    // replicas are compared.
    unwrapManagedState(this.machine)?.takeWriteDigest();
  }

  /** Returns true if the encoded commands or query need a newer format than the log has. */
  isTooNew({ olderLogs }: Codec<unknown>, bytes: Uint8Array): boolean {
    return this.history.format < TRACKED_FORMAT && olderLogs?.cannotHold(bytes) === true;
  }

  /**
   * True if results are sent only in their lossless encoding, without the lossy MessagePack copy for older releases. This holds for
   * replicated values from log format 8 on.
   */
  get onlyExactResults(): boolean {
    return this.history.format >= TRACKED_FORMAT && unwrapManagedState(this.machine) !== undefined;
  }

  /** Returns a truncated, human-readable description of a batch, or of one command in it. */
  describe(payload: Uint8Array, command?: number): string {
    try {
      const commands = this.batches.commands.decodeAll(payload);
      const one = commands.length === 1 ? 0 : command;
      if (one !== undefined) return this.describeCommand(commands[one]);
      if (this.codecs.command.describe === undefined) return describeValue(commands, MAX_DESCRIPTION_CHARACTERS);
      return shortened(`[${commands.map((each) => this.describeCommand(each)).join(', ')}]`, MAX_DESCRIPTION_CHARACTERS);
    } catch {
      return `${payload.length} bytes`;
    }
  }

  /** Returns a truncated, human-readable description of one decoded command. */
  describeCommand(command: unknown, maxCharacters = MAX_DESCRIPTION_CHARACTERS): string {
    try {
      const text = this.codecs.command.describe?.(command);
      if (text !== undefined) return shortened(oneLine(text), maxCharacters);
    } catch {
      // A faulty `describe` must not replace the error that is being reported.
    }
    return describeValue(command, maxCharacters);
  }

  /**
   * Makes one attempt to execute the batch. If `checksEachCommand` is true, checks the state after each command, to find the one that stores a value
   * that snapshots cannot preserve.
   */
  #attempt(
    commands: readonly unknown[],
    at: At,
    state: ManagedState<unknown> | undefined,
    overrides: OutcomeOverrides,
    rules: ExecutionRules,
    checksEachCommand: boolean,
  ): BatchOutcome | BatchFailure {
    const managed = rules === 'exact' ? state?.legacy : undefined;
    const isTracked = state?.isTracked === true;
    managed?.track();
    const nameOf = (command: number): string => `the command ${describeValue(commands[command], MAX_DESCRIPTION_CHARACTERS)}`;
    const values = new Array<unknown>(commands.length);
    const captured = new CapturedResults(
      this.codecs.result,
      this.batches.results,
      values,
      rules === 'exact' ? nameOf : undefined,
      this.onlyExactResults,
    );
    const mayChange = this.machine.resultsAreOwn !== true;
    for (let command = 0; command < commands.length; command++) {
      if (overrides !== NO_OVERRIDES && overrides.has(command)) continue;
      try {
        const result = this.machine.apply(commands[command], at);
        if (typeof result === 'object' && rules === 'exact' && result instanceof Promise) refusePromise(result);
        captured.capture(command, result, mayChange && command < commands.length - 1);
      } catch (cause) {
        return isTracked && isNotPlain(cause) ? { lost: cause, by: command } : { threw: { command, cause } };
      }
      const lost = checksEachCommand ? managed?.lost : undefined;
      if (lost !== undefined) return { lost, by: command };
    }
    const results = this.#encode(captured, commands.length, overrides, rules);
    if (!(results instanceof Uint8Array)) return results;
    const lost = managed?.settle(at.index);
    // Fail the batch if the state holds a value that snapshots cannot preserve. The exception is a rerun that checked each command and
    // found that none stored the value: it then predates this batch, and has now been dropped.
    if (lost !== undefined && !checksEachCommand) return { lost };
    const last = rules === 'exact' ? undefined : captured.now;
    const compared = last && this.#encode(last, commands.length, overrides, rules);
    return { results, compared: compared instanceof Uint8Array ? compared : results };
  }

  #encode(captured: CapturedResults, count: number, overrides: OutcomeOverrides, rules: ExecutionRules): Uint8Array | BatchFailure {
    if (overrides.size === 0 && captured.canEncodeTogether) {
      try {
        const bytes = captured.encodeAll();
        if (bytes.length <= this.resultBytes) return encodeCombinedResults(bytes);
      } catch {
        // One of the batch's results cannot be encoded. Encode them one by one below, to find the command that returned it.
      }
    }
    const encoded: (Outcome | undefined)[] = [];
    for (let command = 0; command < count; command++) {
      try {
        encoded.push(overrides.has(command) ? undefined : captured.outcome(command));
      } catch (cause) {
        return { threw: { command, cause } };
      }
    }
    // The batch's results must fit in `resultBytes` together. Each caller whose result does not fit gets an outcome that says "withheld".
    const sizes = encoded.map((outcome) => (outcome === undefined ? 0 : sizeOfOutcome(outcome)));
    const fit = rules === 'exact' ? indexesThatFit(sizes, this.resultBytes) : indexesThatFitInOrder(sizes, this.resultBytes);
    let left = this.resultBytes - sizes.reduce((sum, size, i) => (fit.has(i) ? sum + size : sum), 0);
    const outcomes = encoded.map((outcome, i) => {
      if (outcome === undefined) return overrides.get(i) as Outcome;
      if (fit.has(i)) return outcome;
      // An oversized result may still fit without its second, lossy encoding, which is included only for callers on other Synod releases.
      const reduced = outcomeWithin(left, outcome);
      if (reduced !== undefined) left -= sizeOfOutcome(reduced);
      return reduced ?? WITHHELD;
    });
    return encodeSeparateResults(outcomes);
  }
}

/**
 * Selects the results that fit in `maxBytes` bytes, taking them in batch order, as releases before log format 7 did. A large result can
 * crowd out later ones.
 */
const indexesThatFitInOrder = (sizes: readonly number[], maxBytes: number): ReadonlySet<number> => {
  const fit = new Set<number>();
  let left = maxBytes;
  for (const [index, size] of sizes.entries()) {
    if (size > left) continue;
    left -= size;
    fit.add(index);
  }
  return fit;
};

/**
 * Rejects a promise returned by a command. Promises are not awaited, so each replica would run the continuation at a different time, and
 * the caller would get no result.
 */
const refusePromise = (promise: Promise<unknown>): never => {
  // Ignore the outcome of the command's promise, because an unhandled rejection would terminate the process.
  promise.catch(() => {});
  throw new TypeError('it returned a Promise, which is never awaited. Do asynchronous work before submitting the command');
};

const threwOutcome = ({ index }: At, command: number): Outcome => ({
  ok: false,
  bytes: utf8.encode(noEffectMessage(`slot ${index}, command ${command} of its batch`)),
  threw: true,
});
