import { ByteReader, MalformedError, sameBytes } from '../encoding/byte-reader-writer.js';
import { concatBytes } from '../encoding/concat-bytes.js';
import { digestBytes, digestText, extendDigest } from '../encoding/digest.js';
import { MemoryFullError, messageOf, SynodError } from '../errors.js';
import { applyFailedMessage } from '../replication/apply-errors.js';
import { bugFramesOf, linkFrames } from '../replication/bug-stacks.js';
import { queryFailureText } from '../replication/client-types-and-errors.js';
import { type Codec, msgpack } from '../replication/codec.js';
import { CommandRunner } from '../replication/command-runner.js';
import { describeCommands } from '../replication/describe-commands.js';
import { FORMATLESS, withTypesOf } from '../replication/format-rules.js';
import { initialSnapshotOf } from '../replication/initial-snapshot.js';
import type { LogPosition, StateMachine, StateMachineCodecs } from '../replication/state-machine.js';
import { withFormat12Globals } from '../replication/values/command-globals.js';
import { plainData } from '../replication/values/plain-data-codec.js';
import { unwrapManagedState } from '../replication/versioned-machine.js';
import type { ClientPort } from '../wiring/protocol.js';
import { type CallOutcome, failedOutcome, withinBytes } from './calls/call-messages.js';
import type { LoggedCalls } from './calls/call-sessions.js';
import { losslessCallOutcome } from './calls/lossless-outcome.js';

/** Returns the state machine's codecs, with defaults for the missing ones: MessagePack, which rejects values that cannot be sent. */
export const codecsOf = ({ codecs }: StateMachine): StateMachineCodecs => {
  const { command = plainData('command'), result = msgpack(), query = plainData('query'), answer = msgpack() } = codecs ?? {};
  return { command, result, query, answer };
};

/**
 * Returns the codecs with the command and query encodings of earlier releases. Replicas use them until the state machine is upgraded to
 * data format 8.
 */
const legacyCodecs = (codecs: StateMachineCodecs): StateMachineCodecs => ({
  ...codecs,
  command: codecs.command.olderLogs?.codec ?? codecs.command,
  query: codecs.query.olderLogs?.codec ?? codecs.query,
});

/**
 * Returns a check that throws if a command must not be sent: it is invalid, or it may grow the state while memory is low. `now` is on the
 * port's clock. `isFull` is true if the caller knows that memory is low.
 */
export const checkOf =
  (port: Pick<ClientPort, 'isShortOfMemory' | 'now' | 'replicas'>, machine: StateMachine) =>
  (command: unknown, now = port.now(), isFull = false): void => {
    machine.validate?.(command);
    if ((isFull || port.isShortOfMemory(now)) && !machine.removes?.(command)) throw new MemoryFullError(port.replicas?.fullNodes());
  };

/** The state machine could not reproduce the other replicas' execution, so the node stops. */
export class ExecutionError extends SynodError {
  override readonly name = 'ExecutionError';
}

/**
 * Returns true if the state machine was created by `replicated` or `state`. Only such a machine has a format that `CommandExecutor.upgrade`
 * changes.
 */
export const isReplicatedValue = (machine: StateMachine): boolean => unwrapManagedState(machine) !== undefined;

/**
 * Returns true for the engine's own error about the stack or memory. Such an error stops the node, at each replay too, so the test must not
 * match an application's error that only quotes or wraps one. Earlier releases have refused those commands and continued.
 */
const isEngineFailure = (error: unknown): boolean =>
  error instanceof RangeError && /^(Maximum call stack size exceeded|Array buffer allocation failed)\.?$/.test(messageOf(error));

/** The first payload of an upgrade command that records an initial state. The chunks of that state follow it. */
const INITIAL_STATE_MARK = Uint8Array.of(0xc1, ...new TextEncoder().encode('initial state'));

/** The first payload of an upgrade command whose initial state is too large for it. The digest of that state follows. */
const INITIAL_DIGEST_MARK = Uint8Array.of(0xc1, ...new TextEncoder().encode('initial digest'));

/** Precedes either mark in the upgrade command of a group that starts with the rules of log format 11 for keys, instances and fields. */
const STRICT_RULES_MARK = Uint8Array.of(0xc1, ...new TextEncoder().encode('strict rules'));

/**
 * Precedes all other payloads of an upgrade command to value format 12. It also replaces `UPGRADED_MARK` in the snapshots from then on, which
 * earlier releases reject.
 */
const FORMAT_12_MARK = Uint8Array.of(0xc1, ...new TextEncoder().encode('value format 12'));

/** Returns the payloads of the command that upgrades a value to `format`. `initial` is the result of `initialChunksOf` in a new group. */
export const upgradePayloads = (format: number, initial: readonly Uint8Array[]): readonly Uint8Array[] =>
  format === FORMATLESS.newest ? [FORMAT_12_MARK, ...initial] : initial;

/** Returns the value format to which the upgrade command with these payloads switches. */
export const formatOfUpgrade = ([first]: readonly Uint8Array[]): number =>
  first !== undefined && sameBytes(first, FORMAT_12_MARK) ? FORMATLESS.newest : FORMATLESS.upgraded;

const digestOfChunks = (chunks: readonly Uint8Array[]): Uint8Array => {
  const digest = chunks.reduce((sum, chunk) => extendDigest(sum, digestBytes(chunk)), 0);
  return Uint8Array.of(digest, digest >>> 8, digest >>> 16, digest >>> 24);
};

/**
 * Returns the chunks of a value's initial state, for the command that upgrades a new group (`CommandExecutor.upgrade`). The machine must not
 * have executed a command. If they exceed `maxBytes`, returns their digest instead, against which each replica checks its own.
 */
export const initialChunksOf = (machine: StateMachine, format: number, maxBytes: number): readonly Uint8Array[] => {
  const chunks = initialSnapshotOf(machine, format)?.chunks ?? [];
  const fits = chunks.reduce((bytes, { length }) => bytes + length, 0) <= maxBytes;
  return [STRICT_RULES_MARK, ...(fits ? [INITIAL_STATE_MARK, ...chunks] : [INITIAL_DIGEST_MARK, digestOfChunks(chunks)])];
};

/** 32-bit hashes of what a batch of commands returned and of what it wrote to the state, used to detect a replay that differs. */
export interface BatchDigest {
  readonly results: number;
  readonly writes: number;
}

/**
 * Marks a snapshot of a state machine that was upgraded to data format 8 (lossless encoding, transactional commands). The chunk precedes
 * the state and starts with 0xc1, which is invalid MessagePack, so earlier releases reject the snapshot.
 */
const UPGRADED_MARK = Uint8Array.of(0xc1, ...new TextEncoder().encode('upgraded to format 8'));

/**
 * Follows the first header of a snapshot of a value that has executed no command, so that the upgrade command still replaces that value with
 * the recorded one. Earlier releases ignore it.
 */
const PRISTINE_MARK = new TextEncoder().encode('pristine');

/**
 * Runs encoded commands and queries on a state machine, and prefixes its snapshots with the protocol's metadata. It serves protocols whose
 * log records no data format version. A machine defined with `replicated` or `state` therefore keeps the encoding and semantics of earlier
 * releases (format 7) until the protocol calls `upgrade`.
 */
export class CommandExecutor {
  readonly #legacyCodecs: StateMachineCodecs;
  #format: number = FORMATLESS.before;
  /** True while the state includes no command. */
  #isPristine = true;
  /** The digest of this program's initial state. It is kept for a repeated upgrade, because rolling back commands may reorder keys. */
  #initialDigest: Uint8Array | undefined;
  #resultDigest = 0;
  #writeDigest = 0;
  /**
   * The state machine's own chunk iterable behind each snapshot that this executor returned, so that `release` can close an unread
   * snapshot. Filled only after the data format upgrade (`upgrade`).
   */
  readonly #openSnapshots = new WeakMap<Iterable<Uint8Array>, Iterable<Uint8Array>>();

  constructor(
    private readonly machine: StateMachine,
    private readonly codecs: StateMachineCodecs,
    /** The protocol's word for a position in its command sequence, used in error messages: "slot" in a log, "instance" in EPaxos. */
    private readonly unit: 'slot' | 'instance' = 'slot',
    /** Called before each command, to capture how to roll it back. Given only for a state machine that implements `undo`. */
    private readonly prepareUndo?: (command: unknown) => void,
  ) {
    this.#legacyCodecs = legacyCodecs(codecs);
    unwrapManagedState(machine)?.useLegacyRules();
  }

  /** True once `upgrade` has switched the state machine to data format 8, which has lossless encoding and transactional commands. */
  get isUpgraded(): boolean {
    return this.#format >= FORMATLESS.upgraded;
  }

  /** The value format, which is one of `FORMATLESS`. */
  get format(): number {
    return this.#format;
  }

  /** Hashes of the last command batch's results and state writes, for checking a replay. Undefined until the data format is upgraded. */
  get digest(): BatchDigest | undefined {
    return this.isUpgraded ? { results: this.#resultDigest, writes: this.#writeDigest } : undefined;
  }

  /**
   * Switches a machine defined with `replicated` or `state` to data format 8 (lossless encoding, transactional commands) or 12
   * (`formatOfUpgrade`), unless already done. All replicas must call this between the same two commands. Returns a function that reverts the switch, once all later commands
   * are undone.
   *
   * If no command precedes the switch (`isFirst`), the state is replaced with the one in the upgrade command's payloads
   * (`initialChunksOf`), so that all replicas start from the same value. Throws `ExecutionError` if they hold the digest of another value.
   */
  upgrade(payloads: readonly Uint8Array[] = [], isFirst = this.#isPristine): () => void {
    const [before, format] = [this.#format, formatOfUpgrade(payloads)];
    const revert = this.isUpgraded ? () => {} : this.#trackWrites(payloads.slice(format === FORMATLESS.newest ? 1 : 0), format, isFirst);
    if (revert !== undefined) this.#setFormat(Math.max(before, format));
    return () => {
      revert?.();
      this.#setFormat(before);
    };
  }

  #setFormat(format: number): void {
    this.#format = format;
    const managed = unwrapManagedState(this.machine);
    if (managed !== undefined) managed.hasFormat12Types = format === FORMATLESS.newest;
  }

  /** Returns undefined if the machine is not a value. */
  #trackWrites(payloads: readonly Uint8Array[], format: number, isFirst: boolean): (() => void) | undefined {
    const isStrict = payloads[0] !== undefined && sameBytes(payloads[0], STRICT_RULES_MARK);
    const [mark, ...initial] = payloads.slice(isStrict ? 1 : 0);
    if (isFirst && mark !== undefined && sameBytes(mark, INITIAL_STATE_MARK)) {
      this.machine.restore(initial.map((chunk) => new Uint8Array(chunk)));
      unwrapManagedState(this.machine)?.useLegacyRules();
    } else if (isFirst && mark !== undefined && sameBytes(mark, INITIAL_DIGEST_MARK)) this.#checkInitial(initial[0] as Uint8Array, format);
    return unwrapManagedState(this.machine)?.upgrade(isFirst && isStrict);
  }

  #checkInitial(recorded: Uint8Array, format: number): void {
    this.#initialDigest ??= digestOfChunks(initialSnapshotOf(this.machine, format)?.chunks ?? []);
    if (sameBytes(recorded, this.#initialDigest)) return;
    throw new ExecutionError(
      'APPLY_FAILED',
      'the "initial" of this node differs from the one that the group started with, which exceeds "commandBytes" and so is not in the log. Restore that value. If it contains a random ID or a time, start a new group, and set that part with a command or raise "commandBytes"',
    );
  }

  /** Executes one command. Throws `ExecutionError` if the state machine throws and the command cannot be refused. */
  apply(payload: Uint8Array, at: LogPosition): CallOutcome {
    return this.#withGlobals(() => this.#apply(payload, at));
  }

  #withGlobals<Result>(run: () => Result): Result {
    return this.#format === FORMATLESS.newest ? withFormat12Globals(run) : run();
  }

  #apply(payload: Uint8Array, at: LogPosition): CallOutcome {
    this.#isPristine = false;
    const codecs = this.#codecs;
    let command: unknown;
    try {
      command = withTypesOf(this.#format, () => codecs.command.decode(payload));
    } catch {
      return failedOutcome('invalid', 'the command cannot be decoded');
    }
    let outcome: CallOutcome | undefined;
    const failure = new CommandRunner(this.machine, {
      apply: () => {
        outcome = this.#outcomeOf('command', codecs.result, this.#execute(command, at));
      },
      decode: () => codecs.command.decode(payload),
      positionOf: () => `${this.unit} ${at.index}`,
      isEngineFailure,
    }).run(0, at);
    if (failure === undefined) return outcome as CallOutcome;
    if (failure.kind === 'threw' || (failure.kind === 'unkept' && failure.isUndone)) return { outcome: failure.kind, value: failure.bytes };
    // These protocols log no verdict on a throw that other replicas may not share, so this node stops.
    const { cause } = failure;
    throw new ExecutionError('APPLY_FAILED', applyFailedMessage(this.describe([payload], at.index), cause), { cause });
  }

  /** Executes a batch. Results that exceed the total of `resultBytes` are withheld. Throws `ExecutionError`. */
  run(
    { type, payloads }: Pick<LoggedCalls, 'type' | 'payloads'>,
    at: LogPosition,
    resultBytes = Number.POSITIVE_INFINITY,
  ): readonly CallOutcome[] {
    if (type === 'query')
      return withinBytes(
        payloads.map((payload) => this.query(payload)),
        resultBytes,
      );
    const managedState = unwrapManagedState(this.machine);
    // For compatibility with older data formats, the state is normalized by encoding it as a snapshot and decoding it again. Skip that if
    // commands can be undone, because the undo functions would still refer to the replaced objects.
    const legacy = this.prepareUndo === undefined ? managedState?.legacy : undefined;
    legacy?.track();
    // Reset the running hash of state writes, so that this batch's digest excludes writes made by rolling back earlier commands.
    managedState?.takeWriteDigest();
    const outcomes = this.#withGlobals(() => payloads.map((payload) => this.#apply(payload, at)));
    const lost = legacy?.settle(at.index);
    if (lost !== undefined) legacy?.warnLost(lost);
    if (this.isUpgraded) {
      this.#resultDigest = outcomes.reduce((digest, outcome) => extendDigest(digest, digestOfOutcome(outcome)), 0) >>> 0;
      this.#writeDigest = managedState?.takeWriteDigest() ?? 0;
    }
    return withinBytes(outcomes, resultBytes);
  }

  /** Describes a batch and its commands for an error message. */
  describe(payloads: readonly Uint8Array[], index: number): string {
    const codecs = this.#codecs;
    try {
      const commands = payloads.map((payload) => codecs.command.decode(payload));
      return `${this.unit} ${index} (${describeCommands({ machine: this.machine, codecs }, commands)})`;
    } catch {
      return `${this.unit} ${index}`;
    }
  }

  /**
   * Takes a snapshot that later commands do not change. It yields one header chunk from each of `heads`, then the state machine's chunks.
   */
  snapshot(...heads: readonly (() => Uint8Array)[]): Iterable<Uint8Array> {
    const [chunks, isUpgraded] = [this.machine.snapshot(), this.isUpgraded];
    const mark = this.#format === FORMATLESS.newest ? FORMAT_12_MARK : UPGRADED_MARK;
    const awaitsInitial = this.#isPristine && !isUpgraded && isReplicatedValue(this.machine);
    const snapshot = (function* () {
      for (const [i, head] of heads.entries()) yield i === 0 && awaitsInitial ? concatBytes([head(), PRISTINE_MARK]) : head();
      if (isUpgraded) yield mark.slice();
      yield* chunks;
    })();
    if (isUpgraded) this.#openSnapshots.set(snapshot, chunks);
    return snapshot;
  }

  /** Closes a snapshot that will not be read. While it is open, commands preserve the values that they overwrite. */
  release(snapshot: Iterable<Uint8Array>): void {
    // Start the snapshot's generator and stop it at once, because closing a generator that never started would skip its cleanup.
    for (const _ of this.#openSnapshots.get(snapshot) ?? []) break;
  }

  /** Replaces the state with a snapshot, first passing its header chunks to `heads`. Throws `MalformedError`. */
  restore(snapshot: Iterable<Uint8Array>, ...heads: readonly ((reader: ByteReader) => void)[]): void {
    const chunks = snapshot[Symbol.iterator]();
    let isPristine = false;
    for (const read of heads) {
      const head = chunks.next();
      if (head.done) throw new MalformedError('the snapshot is incomplete');
      const reader = new ByteReader(head.value);
      read(reader);
      isPristine ||= sameBytes(reader.peek(), PRISTINE_MARK);
    }
    const first = chunks.next();
    const isNewest = !first.done && sameBytes(first.value, FORMAT_12_MARK);
    const isUpgraded = isNewest || (!first.done && sameBytes(first.value, UPGRADED_MARK));
    this.machine.restore(
      (function* () {
        try {
          for (let chunk = isUpgraded ? chunks.next() : first; !chunk.done; chunk = chunks.next()) yield chunk.value;
        } finally {
          // Close the snapshot's iterator, because the state machine may stop reading before the end.
          chunks.return?.();
        }
      })(),
    );
    this.#format = FORMATLESS.before;
    this.#isPristine = isPristine;
    // Reapply the snapshot's data format (upgraded or legacy): restoring a versioned state machine creates a new state object that lacks
    // it.
    if (isUpgraded) this.upgrade(isNewest ? [FORMAT_12_MARK] : []);
    else unwrapManagedState(this.machine)?.useLegacyRules();
  }

  query(payload: Uint8Array): CallOutcome {
    const { query, answer } = this.#codecs;
    try {
      return this.#outcomeOf('query', answer, this.machine.query(query.decode(payload)));
    } catch (error) {
      // For an argument in the lossless encoding, the client takes `failed` to mean that this replica cannot decode it, and resends it in
      // the older encoding. An upgraded replica can decode it, so it reports the query's error as `threw` instead.
      const outcome = this.isUpgraded && query.olderLogs?.cannotHold(payload) ? 'threw' : 'failed';
      const failure = failedOutcome(outcome, queryFailureText(error));
      linkFrames(failure.value, bugFramesOf(error));
      return failure;
    }
  }

  get #codecs(): StateMachineCodecs {
    return this.isUpgraded ? this.codecs : this.#legacyCodecs;
  }

  #execute(command: unknown, at: LogPosition): unknown {
    try {
      this.prepareUndo?.(command);
    } catch (error) {
      // The machine's `undo` often throws for the same reason as the command would, so run the command to get its own error. An upgraded
      // machine rolls back a command that throws, so no undo function is needed then.
      if (this.isUpgraded) this.machine.apply(command, at);
      throw error;
    }
    return this.machine.apply(command, at);
  }

  #outcomeOf(type: 'command' | 'query', codec: Codec<unknown>, result: unknown): CallOutcome {
    if (!this.isUpgraded) return { outcome: 'done', value: codec.encode(result).slice() };
    return losslessCallOutcome(type, codec, result, this.#format === FORMATLESS.newest ? 'value' : 'legacy value');
  }
}

/** Error messages are excluded, because they may differ between versions of Synod and of JavaScript. */
const digestOfOutcome = ({ outcome, value }: CallOutcome): number =>
  outcome === 'done' || outcome === 'exact' ? digestBytes(value) : digestText(outcome);
