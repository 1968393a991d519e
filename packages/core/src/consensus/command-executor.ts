import { ByteReader, MalformedError, sameBytes } from '../encoding/bytes.js';
import { digestBytes, digestText, extendDigest } from '../encoding/digest.js';
import { OverloadedError, SynodError } from '../errors.js';
import { applyFailedMessage, formatThrown } from '../replication/apply-errors.js';
import { type Codec, msgpack } from '../replication/codec.js';
import { describeValue } from '../replication/divergence/first-difference.js';
import type { At, StateMachine, StateMachineCodecs } from '../replication/state-machine.js';
import { isNotPlain } from '../replication/values/deep-copy.js';
import { plainData } from '../replication/values/plain-data.js';
import { wasRolledBack } from '../replication/values/value-state.js';
import { hasOwnState } from '../replication/values/wrapped-values.js';
import { unwrapManagedState } from '../replication/versions.js';
import type { ClientPort } from '../wiring/protocol.js';
import { type CallOutcome, failedOutcome, withinBytes } from './calls/call.js';
import type { LoggedCalls } from './calls/call-sessions.js';
import { losslessCallOutcome } from './calls/lossless-outcome.js';

/** Returns the state machine's codecs, with defaults for the missing ones: MessagePack, which rejects values that cannot be sent. */
export const codecsOf = ({ codecs }: StateMachine): StateMachineCodecs => {
  const { command = plainData('command'), result = msgpack(), query = plainData('query'), answer = msgpack() } = codecs ?? {};
  return { command, result, query, answer };
};

/** Returns the codecs of earlier releases, which replicas use until their value is upgraded. */
const releasedCodecs = (codecs: StateMachineCodecs): StateMachineCodecs => ({
  ...codecs,
  command: codecs.command.olderLogs?.codec ?? codecs.command,
  query: codecs.query.olderLogs?.codec ?? codecs.query,
});

/**
 * Returns a check that throws if a command must not be sent: it is invalid, or it may grow the state while memory is low. `now` is on the
 * port's clock.
 */
export const checkOf =
  (port: Pick<ClientPort, 'isShortOfMemory' | 'now'>, machine: StateMachine) =>
  (command: unknown, now = port.now()): void => {
    machine.validate?.(command);
    if (port.isShortOfMemory(now) && !machine.removes?.(command))
      throw new OverloadedError('this process is almost out of memory. Give it more memory, or store less data (docs/performance.md)');
  };

/** The state machine could not reproduce the other replicas' execution, so the node stops. */
export class ExecutionError extends SynodError {
  override readonly name = 'ExecutionError';
}

/** Returns true if the machine is a value of `replicated` or `state`. Only such a machine needs `CommandExecutor.upgrade`. */
export const isReplicatedValue = (machine: StateMachine): boolean => unwrapManagedState(machine) !== undefined;

/** 32-bit digests of the results and the writes of a batch of commands. */
export interface BatchDigest {
  readonly results: number;
  readonly writes: number;
}

/** Precedes the state in a snapshot of an upgraded value. MessagePack never starts with 0xc1, so earlier releases reject it. */
const UPGRADED_MARK = Uint8Array.of(0xc1, ...new TextEncoder().encode('upgraded to format 8'));

const MAX_DESCRIBED_CHARACTERS = 300;

/**
 * Command executor: runs encoded commands and queries on a state machine, and prefixes its snapshots with the protocol's metadata. The log
 * has no formats, so a replicated value follows the rules of format 7 until the protocol calls `upgrade`.
 */
export class CommandExecutor {
  readonly #releasedCodecs: StateMachineCodecs;
  #isUpgraded = false;
  #resultDigest = 0;
  #writeDigest = 0;
  /** The state machine's chunks for each snapshot of an upgraded value. */
  readonly #openPieces = new WeakMap<Iterable<Uint8Array>, Iterable<Uint8Array>>();

  constructor(
    private readonly machine: StateMachine,
    private readonly codecs: StateMachineCodecs,
    /** The unit that `At.index` counts. */
    private readonly unit: 'slot' | 'instance' = 'slot',
    /** Called before each command, for a machine with `undo`. */
    private readonly prepareUndo?: (command: unknown) => void,
  ) {
    this.#releasedCodecs = releasedCodecs(codecs);
    unwrapManagedState(machine)?.useLegacyRules();
  }

  /** True if the machine is a replicated value in format 8. */
  get isUpgraded(): boolean {
    return this.#isUpgraded;
  }

  /** The digests of the last batch of commands. Undefined unless `isUpgraded`. */
  get digest(): BatchDigest | undefined {
    return this.#isUpgraded ? { results: this.#resultDigest, writes: this.#writeDigest } : undefined;
  }

  /**
   * Switches a replicated value to format 8, if it is not upgraded yet. All replicas must call this between the same two commands. Returns
   * a function that reverts the switch, once all later commands are undone.
   */
  upgrade(): () => void {
    if (this.#isUpgraded) return () => {};
    const revert = unwrapManagedState(this.machine)?.upgrade();
    this.#isUpgraded = revert !== undefined;
    return () => {
      revert?.();
      this.#isUpgraded = false;
    };
  }

  /** Executes one command. Throws `ExecutionError` if the state machine throws and the command cannot be refused. */
  apply(payload: Uint8Array, at: At): CallOutcome {
    const codecs = this.#codecs;
    let command: unknown;
    try {
      command = codecs.command.decode(payload);
    } catch {
      return failedOutcome('invalid', 'the command cannot be decoded');
    }
    try {
      return this.#outcomeOf('command', codecs.result, this.#execute(command, at));
    } catch (cause) {
      if (!this.#isUpgraded || !wasRolledBack(cause) || hasOwnState(this.machine) || this.#mayThrowAlone(payload, cause))
        throw new ExecutionError('APPLY_FAILED', applyFailedMessage(`${this.unit} ${at.index} (${describeValue(command)})`, cause), {
          cause,
        });
      if (isNotPlain(cause)) return failedOutcome('unkept', cause.message);
      return failedOutcome(
        'threw',
        `the state machine threw at ${this.unit} ${at.index}, so this command has no effect: ${formatThrown(cause)}`,
      );
    }
  }

  /** Executes a batch. Results that exceed the total of `resultBytes` are withheld. Throws `ExecutionError`. */
  run({ type, payloads }: Pick<LoggedCalls, 'type' | 'payloads'>, at: At, resultBytes = Number.POSITIVE_INFINITY): readonly CallOutcome[] {
    if (type === 'query')
      return withinBytes(
        payloads.map((payload) => this.query(payload)),
        resultBytes,
      );
    const held = unwrapManagedState(this.machine);
    // Skip normalization if undo is in use, because it replaces the objects that undo functions refer to.
    const legacy = this.prepareUndo === undefined ? held?.legacy : undefined;
    legacy?.track();
    // Discard the writes of any undo, which belong to no batch.
    held?.takeWriteDigest();
    const outcomes = payloads.map((payload) => this.apply(payload, at));
    const lost = legacy?.settle(at.index);
    if (lost !== undefined) legacy?.tell(lost);
    if (this.#isUpgraded) {
      this.#resultDigest = outcomes.reduce((digest, outcome) => extendDigest(digest, digestOfOutcome(outcome)), 0) >>> 0;
      this.#writeDigest = held?.takeWriteDigest() ?? 0;
    }
    return withinBytes(outcomes, resultBytes);
  }

  /** Describes a batch and its commands for an error message. */
  describe(payloads: readonly Uint8Array[], index: number): string {
    const commands = payloads.map((payload) => {
      try {
        return this.#codecs.command.decode(payload);
      } catch {
        return `${payload.length} bytes`;
      }
    });
    return `${this.unit} ${index} (${describeValue(commands.length === 1 ? commands[0] : commands, MAX_DESCRIBED_CHARACTERS)})`;
  }

  /** Takes a snapshot that later commands do not change. It yields each of `heads`, then the state machine's chunks. */
  snapshot(...heads: readonly (() => Uint8Array)[]): Iterable<Uint8Array> {
    const [pieces, isUpgraded] = [this.machine.snapshot(), this.#isUpgraded];
    const snapshot = (function* () {
      for (const head of heads) yield head();
      if (isUpgraded) yield UPGRADED_MARK.slice();
      yield* pieces;
    })();
    if (isUpgraded) this.#openPieces.set(snapshot, pieces);
    return snapshot;
  }

  /** Closes a snapshot that will not be read. While it is open, commands preserve the values that they overwrite. */
  release(snapshot: Iterable<Uint8Array>): void {
    // A generator runs its cleanup only if it was started.
    for (const _ of this.#openPieces.get(snapshot) ?? []) break;
  }

  /** Replaces the state with a snapshot, first passing its header chunks to `heads`. Throws `MalformedError`. */
  restore(snapshot: Iterable<Uint8Array>, ...heads: readonly ((reader: ByteReader) => void)[]): void {
    const pieces = snapshot[Symbol.iterator]();
    for (const read of heads) {
      const head = pieces.next();
      if (head.done) throw new MalformedError('the snapshot is incomplete');
      read(new ByteReader(head.value));
    }
    const first = pieces.next();
    const isUpgraded = !first.done && sameBytes(first.value, UPGRADED_MARK);
    this.machine.restore(
      (function* () {
        try {
          for (let piece = isUpgraded ? pieces.next() : first; !piece.done; piece = pieces.next()) yield piece.value;
        } finally {
          // The machine may stop reading early.
          pieces.return?.();
        }
      })(),
    );
    this.#isUpgraded = false;
    // A versioned machine has a new value after a restore, so set its format again.
    if (isUpgraded) this.upgrade();
    else unwrapManagedState(this.machine)?.useLegacyRules();
  }

  query(payload: Uint8Array): CallOutcome {
    const { query, answer } = this.#codecs;
    try {
      return this.#outcomeOf('query', answer, this.machine.query(query.decode(payload)));
    } catch (error) {
      // For an argument that needs format 8, `failed` makes the client send it again in the earlier encoding.
      const outcome = this.#isUpgraded && query.olderLogs?.cannotHold(payload) ? 'threw' : 'failed';
      return failedOutcome(outcome, error instanceof Error ? error.message : String(error));
    }
  }

  get #codecs(): StateMachineCodecs {
    return this.#isUpgraded ? this.codecs : this.#releasedCodecs;
  }

  #execute(command: unknown, at: At): unknown {
    try {
      this.prepareUndo?.(command);
    } catch (error) {
      // `undo` often throws for the same reason as the command. If that is rolled back, no undo is needed.
      if (this.#isUpgraded) this.machine.apply(command, at);
      throw error;
    }
    return this.machine.apply(command, at);
  }

  #outcomeOf(type: 'command' | 'query', codec: Codec<unknown>, result: unknown): CallOutcome {
    return this.#isUpgraded ? losslessCallOutcome(type, codec, result) : { outcome: 'done', value: codec.encode(result).slice() };
  }

  /**
   * Returns true if other replicas have probably executed the command that threw here: this node ran out of stack or memory, or its program
   * rejects a command that the sender's program validated. Replicas do not compare throws, so this node must then stop.
   */
  #mayThrowAlone(payload: Uint8Array, cause: unknown): boolean {
    if (cause instanceof RangeError && /call stack|allocation failed/i.test(cause.message)) return true;
    try {
      // Decode again, because the command may have mutated its argument.
      this.machine.validate?.(this.codecs.command.decode(payload));
      return false;
    } catch {
      return true;
    }
  }
}

/** Returns the digest of an outcome. Error messages are excluded, because they may differ between versions of Synod and of JavaScript. */
const digestOfOutcome = ({ outcome, value }: CallOutcome): number =>
  outcome === 'done' || outcome === 'exact' ? digestBytes(value) : digestText(outcome);
