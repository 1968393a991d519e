import { type CommandFailure, describeCommandPosition, noEffectMessage, rollBackAfterThrow, stateNotKeptError } from '../apply-errors.js';
import { encodeResults, type Refusals, refusePromise, UNDECODABLE_RESULTS } from '../batch-results.js';
import { CapturedResults } from '../captured-results.js';
import type { Codec } from '../codec.js';
import { describeBatch, describeCommand, MAX_DESCRIPTION_CHARACTERS } from '../describe-commands.js';
import { describeValue } from '../describe-value.js';
import type { BatchOutcome, Executor, ExecutorParts } from '../executor.js';
import { isLegacyFormat } from '../format-rules.js';
import type { Outcome } from '../log/batch-encoding.js';
import { EXACT_FORMAT, TRACKED_FORMAT } from '../log/entry.js';
import type { ExecutionRules, MachineCall } from '../machine-call.js';
import type { CopyInterval } from '../rollback-log.js';
import { indexesThatFit } from '../select-by-size.js';
import type { LogPosition } from '../state-machine.js';
import { exactOutcome, isPreservedByCodec, type ResultRules } from '../values/lossless-results.js';
import type { ManagedState, SlotTransaction } from '../values/managed-state.js';
import { isNotPlain } from '../values/plain-data.js';
import { hasOwnState } from '../values/wrapper-registry.js';
import { unwrapManagedState } from '../versioned-machine.js';
import { decodeCalls, encodeCalls } from './call-encoding.js';

/**
 * How often the state is copied when snapshots consist of the last copy plus the commands since, as for large values in log format 7. It is
 * shorter than the usual interval, because restoring such a snapshot replays all those commands.
 */
const NORMALIZED_COPY_INTERVAL: CopyInterval = { bytes: 64 * 1024, times: 2 };

const UNDECODABLE: BatchOutcome = { results: UNDECODABLE_RESULTS, digested: UNDECODABLE_RESULTS };
const NO_OVERRIDES: Refusals = new Map();
const utf8 = new TextEncoder();

/**
 * The reason why a batch cannot be executed: a command for which the machine throws, or a value in the state that snapshots cannot
 * preserve.
 */
type BatchFailure = { readonly threw: CommandFailure } | { readonly lost: Error; readonly by?: number };

/**
 * Executes batches in log formats 1 to 9. If the machine throws, the state is rolled back to before the batch, including any commands of it
 * that were already applied.
 *
 * In format 7, a value that is too large to be normalized after every slot is normalized when it is copied for rollback. This happens at
 * the same slots on every replica, even after a restart, because a snapshot consists of the last copy and the calls since.
 */
export class LegacyExecutor implements Executor {
  readonly #rules: ExecutionRules;

  constructor(
    private readonly parts: ExecutorParts,
    private readonly format: number,
  ) {
    this.#rules = format >= EXACT_FORMAT ? 'exact' : 'as released';
  }

  prepare(): void {
    const { history } = this.parts;
    if (!history.beginSlot()) return;
    const managed = this.#normalized;
    const isLarger = managed?.isSmall === false;
    const isDue = isLarger === (history.pinned !== undefined) ? history.isCopyDue : history.isSmall;
    if (!isDue) return;
    history.pin(isLarger ? NORMALIZED_COPY_INTERVAL : undefined);
    if (isLarger) managed?.normalizeNow();
    history.takeCopy();
    if (history.isSmall) return;
    // The state is too large to be copied periodically, so it can no longer be normalized at each copy. Let the state schedule its own
    // normalization again.
    history.pin(undefined);
    managed?.resumeNormalizing();
  }

  prepareInitial(nextFormat?: number): void {
    if (nextFormat === undefined || !isLegacyFormat(nextFormat)) this.parts.history.prepareInitial();
  }

  replay(payload: Uint8Array, { at, skipped }: MachineCall): void {
    const commands = this.parts.batches.commands.decodeAll(payload);
    const managed = this.#normalized;
    managed?.track();
    for (let i = 0; i < commands.length; i++) if (!skipped?.has(i)) this.parts.machine.apply(commands[i], at);
    managed?.settle(at.index);
  }

  query(bytes: Uint8Array): Outcome {
    const { machine, codecs } = this.parts;
    const query = codecs.query.decode(bytes);
    const answer = machine.query(query);
    if (this.#rules !== 'exact' || isPreservedByCodec(codecs.answer, answer)) return { ok: true, bytes: codecs.answer.encode(answer) };
    return exactOutcome(answer, () => 'the query', 'Nothing happened', this.#resultRules);
  }

  snapshot(): { readonly chunks: Iterable<Uint8Array>; readonly since?: Uint8Array } {
    const { history } = this.parts;
    const base = history.pinned === undefined ? undefined : history.base;
    return base === undefined ? { chunks: history.snapshot() } : { chunks: base.copy, since: encodeCalls(base.calls) };
  }

  replaySince(since: Uint8Array): void {
    const { machine, history } = this.parts;
    unwrapManagedState(machine)?.legacy?.normalizeNow();
    history.pin(NORMALIZED_COPY_INTERVAL);
    for (const call of decodeCalls(since)) {
      history.replay(call);
      history.add(call);
    }
  }

  /** The value that is normalized after commands, if the format requires that. */
  get #normalized(): ManagedState<unknown>['legacy'] {
    return this.#rules === 'exact' ? unwrapManagedState(this.parts.machine)?.legacy : undefined;
  }

  execute(payload: Uint8Array, at: LogPosition, skipped: ReadonlySet<number> | undefined): BatchOutcome | readonly CommandFailure[] {
    const rules = this.#rules;
    if (this.#isTooNew(this.parts.codecs.command, payload)) return UNDECODABLE;
    const threw: CommandFailure[] = [];
    let overrides: Map<number, Outcome> | undefined;
    if (skipped !== undefined) for (const command of skipped) (overrides ??= new Map()).set(command, threwOutcome(at, command));
    let checksEachCommand = false;
    for (;;) {
      let commands: readonly unknown[];
      try {
        commands = this.parts.batches.commands.decodeAll(payload);
      } catch {
        return UNDECODABLE;
      }
      const managed = unwrapManagedState(this.parts.machine);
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
          this.parts.history.add({ payload, at, skipped: overrides && new Set(overrides.keys()), rules });
          return attempt;
        }
        this.parts.history.discardSlot();
        this.#rollBack(slot, managed, at, threw.at(-1) as CommandFailure);
        return threw;
      }
      if ('threw' in attempt) {
        const { command, cause } = attempt.threw;
        if (this.parts.machine.onDisk !== undefined) throw stateNotKeptError(at.index, cause);
        const found = { ...attempt.threw, what: describeCommand(this.parts, commands[command]) };
        this.#rollBack(slot, managed, at, found);
        threw.push(found);
        (overrides ??= new Map()).set(command, threwOutcome(at, command));
        continue;
      }
      // A command stored a value that snapshots cannot preserve. That happens on every replica alike, so refuse the command without
      // consulting the others.
      this.#rollBack(slot, managed, at, {
        command: attempt.by ?? 0,
        cause: attempt.lost,
        what: describeBatch(this.parts, payload, attempt.by),
      });
      if (attempt.by !== undefined)
        (overrides ??= new Map<number, Outcome>()).set(attempt.by, { ok: false, bytes: utf8.encode(attempt.lost.message), unkept: true });
      checksEachCommand = attempt.by === undefined;
    }
  }

  #rollBack(
    slot: SlotTransaction | undefined,
    managed: ManagedState<unknown> | undefined,
    { index }: LogPosition,
    { command, cause, what }: CommandFailure,
  ): void {
    slot?.rollback();
    // Roll back from a copy of the state if undoing the slot's tracked writes is not enough: writes are not tracked, or a user's wrapper
    // around the state machine has restored the value or has state of its own.
    if (slot !== undefined && unwrapManagedState(this.parts.machine) === managed && !hasOwnState(this.parts.machine)) return;
    rollBackAfterThrow(this.parts.history, () => describeCommandPosition(index, command, what), cause);
    // The rollback replayed commands of earlier slots. Discard the digest of their writes, which must not be attributed to this slot when
    // replicas are compared.
    unwrapManagedState(this.parts.machine)?.takeWriteDigest();
  }

  /** Returns true if the encoded commands or query need a newer format than the log has. */
  #isTooNew({ olderLogs, keyed }: Codec<unknown>, bytes: Uint8Array): boolean {
    return (this.format < TRACKED_FORMAT && olderLogs?.cannotHold(bytes) === true) || keyed?.keysIn(bytes) !== undefined;
  }

  /**
   * True if results are sent only in their lossless encoding, without the lossy MessagePack copy for older releases. This holds for
   * replicated values from log format 8 on.
   */
  get #resultRules(): ResultRules {
    return this.format >= TRACKED_FORMAT && unwrapManagedState(this.parts.machine) !== undefined ? 'legacy value' : 'custom';
  }

  /**
   * Makes one attempt to execute the batch. If `checksEachCommand` is true, checks the state after each command, to find the one that stores a value
   * that snapshots cannot preserve.
   */
  #attempt(
    commands: readonly unknown[],
    at: LogPosition,
    state: ManagedState<unknown> | undefined,
    overrides: Refusals,
    rules: ExecutionRules,
    checksEachCommand: boolean,
  ): BatchOutcome | BatchFailure {
    const managed = rules === 'exact' ? state?.legacy : undefined;
    const isTracked = state?.isTracked === true;
    managed?.track();
    const nameOf = (command: number): string => `the command ${describeValue(commands[command], MAX_DESCRIPTION_CHARACTERS)}`;
    const values = new Array<unknown>(commands.length);
    const captured = new CapturedResults(
      this.parts.codecs.result,
      this.parts.batches.results,
      values,
      rules === 'exact' ? nameOf : undefined,
      this.#resultRules,
    );
    const mayChange = this.parts.machine.resultsAreOwn !== true;
    for (let command = 0; command < commands.length; command++) {
      if (overrides !== NO_OVERRIDES && overrides.has(command)) continue;
      try {
        const result = this.parts.machine.apply(commands[command], at);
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
    return { results, digested: results, ...(compared instanceof Uint8Array && { compared }) };
  }

  #encode(captured: CapturedResults, count: number, overrides: Refusals, rules: ExecutionRules): Uint8Array | BatchFailure {
    const results = encodeResults(
      captured,
      count,
      overrides,
      this.parts.resultBytes,
      rules === 'exact' ? indexesThatFit : indexesThatFitInOrder,
    );
    return results instanceof Uint8Array ? results : { threw: results };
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

const threwOutcome = ({ index }: LogPosition, command: number): Outcome => ({
  ok: false,
  bytes: utf8.encode(noEffectMessage(`slot ${index}, command ${command} of its batch`)),
  threw: true,
});
