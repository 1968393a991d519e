import { sharedByCopies } from '../../package-copies.js';
import { oneLine } from '../../text/one-line.js';
import { formatThrown } from '../apply-errors.js';
import type { Codec } from '../codec.js';
import { describeValue } from '../divergence/first-difference.js';
import type { At, Restoring, StateMachine, StateMachineCodecs } from '../state-machine.js';
import { Entries } from './entries.js';
import { CustomCodecState, type ManagedState, type SingleValue, type WarnOnce } from './managed-state.js';
import { ReducerWarning } from './reducer-warning.js';
import { type StateOrigin, ValueState, wasRolledBack } from './value-state.js';
import { valueSnapshot } from './wrapped-values.js';

/** A state machine whose whole state is one value of plain data. */
export interface ValueMachine<State, Command, Result, Query, Answer> {
  /** The initial state. It must be an object or an array, because `apply` mutates it in place. Use `entries()` for many keyed values. */
  readonly initial: State;
  /** Mutates `state` in place, deterministically. Returns the result for the caller, not the next state. */
  apply(state: State, command: Command, at: At): Result;
  query(state: State, query: Query): Answer;
  /** Returns a function that rolls `state` back to its current value. Called before `apply`; see `StateMachine.undo`. */
  undo?(state: State, command: Command): () => void;
  /** Validates a command. If it throws, the command is refused before anything is sent. */
  validate?(command: Command): void;
  readonly codecs?: Partial<StateMachineCodecs<Command, Result, Query, Answer>>;
  /** The codec for the state in snapshots. The default encoding is lossless. */
  readonly stateCodec?: Codec<State>;
  /** Returns the name of a query for use in messages. */
  nameOf?(query: Query): string;
}

/** Max length in characters of a query or command in a message. */
const MAX_DESCRIPTION_CHARACTERS = 200;

/** Max number of distinct warnings per machine. */
const MAX_WARNINGS = 100;

const MANAGED_STATES = sharedByCopies<ManagedState<unknown>>('held');

/** Returns the state of a value-based machine, or undefined for any other machine. */
export const managedStateOf = (machine: object): ManagedState<unknown> | undefined => MANAGED_STATES.get(machine);

export const setManagedState = (machine: object, state: ManagedState<unknown>): void => void MANAGED_STATES.set(machine, state);

/**
 * The warning for an async `apply`. It is not an error, because an async `apply` that awaits nothing works if its callers ignore the
 * result.
 */
const ASYNC_APPLY_WARNING =
  '"apply" returned a Promise, which is never awaited: each replica would run the code after the first await at a different time. Remove "async", and do asynchronous work before submitting the command';

const REJECTED_APPLY_WARNING = 'the Promise that "apply" returned was rejected, and its earlier changes remain in the state';

/**
 * Creates a state machine with its own copy of `initial`. `warn` is called if no command can change the state, if `apply` seems to return
 * the next state, or if `apply` is async.
 */
export const valueMachine = <State, Command, Result, Query, Answer>(
  { initial, apply, query, undo, validate, codecs, stateCodec, nameOf = described }: ValueMachine<State, Command, Result, Query, Answer>,
  warn: (message: string) => void,
  stateOrigin: StateOrigin = {},
): StateMachine<Command, Result, Query, Answer> => {
  // Warn only if `query` reads the state, since its answer could never change. A stateless machine may have any initial value.
  if (!isChangeable(initial) && query?.length > 0)
    warn(
      `initial is ${kindOf(initial)}, which no command can change: "apply" modifies the state in place, and its return value is only the result for the caller. Start with an object, such as { value: … }, and set its value in "apply"`,
    );
  let latest: Command | undefined;
  const warned = new Set<string>();
  const warnOnce: WarnOnce = (kind, message) => {
    if (warned.has(kind) || warned.size >= MAX_WARNINGS) return;
    warned.add(kind);
    // All other kinds of warnings concern a command, so they name the last one.
    warn(
      kind === 'initial' || kind.startsWith('query ')
        ? message
        : `${message}. The last command was ${describeValue(latest, MAX_DESCRIPTION_CHARACTERS)}`,
    );
  };
  const held: SingleValue<State> =
    stateCodec === undefined ? new ValueState(initial, stateOrigin, warnOnce) : new CustomCodecState(initial, stateCodec);
  // A state without a format belongs to a dry run or a copy, which need no warning.
  if (held.migrationLoss !== undefined && held.format !== undefined)
    warn(`"migrate" returned something that is not data, and it was dropped: ${held.migrationLoss}`);
  const returned = new ReducerWarning(held.value, warn);
  // `Entries` has methods, so it is unlikely to be mistaken for the state of a reducer.
  if (initial instanceof Entries) returned.end();
  let hasPromised = false;
  /** The `undo` that was requested for the next command. */
  let nextUndo: { isNeeded: boolean } | undefined;
  let latestAt: At;
  /** Applies the latest command. It is created once, because a closure for each command is a measurable cost. */
  const applyLatest = (state: State): Result => {
    const command = latest as Command;
    const result = apply(state, command, latestAt);
    if (!held.hasChanged) returned.check(state, command, result);
    return result;
  };
  const execute = (command: Command, at: At): Result => {
    latest = command;
    latestAt = at;
    const requested = nextUndo;
    nextUndo = undefined;
    try {
      return held.change(applyLatest);
    } catch (error) {
      if (!wasRolledBack(error)) throw error;
      if (requested !== undefined) requested.isNeeded = false;
      warnOnce(`threw ${formatThrown(error)}`, `a command threw and had no effect: ${formatThrown(error).slice(0, -1)}`);
      throw error;
    }
  };
  const undoOf = (create: NonNullable<typeof undo>, command: Command): (() => void) => {
    const request = { isNeeded: true };
    nextUndo = request;
    // Use a slot transaction, so that a throw here is not treated as a command's rollback: other replicas may not call `undo` at all.
    const outsideCommand = <Value>(run: (state: State) => Value): Value => {
      const slot = held.beginSlot();
      try {
        return held.change(run);
      } finally {
        slot?.commit();
      }
    };
    const revert = outsideCommand((state) => create(state, command));
    if (typeof revert !== 'function') return revert;
    return () => {
      if (request.isNeeded) outsideCommand(() => void revert());
    };
  };
  const restoring = (): Restoring => {
    const { add, finish } = held.restoring();
    return {
      add,
      finish() {
        returned.end();
        finish();
      },
    };
  };
  const machine: StateMachine<Command, Result, Query, Answer> & { takeWriteDigest(): number } = {
    apply(command, at) {
      const result = execute(command, at);
      if (result instanceof Promise) {
        // An unhandled rejection would terminate the process on every replica.
        result.catch((error) => warn(`${REJECTED_APPLY_WARNING}: ${formatThrown(error)}`));
        if (!hasPromised) warn(ASYNC_APPLY_WARNING);
        hasPromised = true;
      }
      return result;
    },
    query: (asked) =>
      held.ask(
        (state) => query(state, asked),
        () => nameOf(asked),
      ),
    snapshot: () => valueSnapshot(held.pieces()),
    restore(pieces) {
      const state = restoring();
      for (const piece of pieces) state.add(piece);
      state.finish();
    },
    restoring,
    takeWriteDigest: () => held.takeWriteDigest(),
    ...(undo && { undo: (command: Command) => undoOf(undo, command) }),
    ...(validate && { validate }),
    ...(codecs && { codecs }),
  };
  MANAGED_STATES.set(machine, held);
  return machine;
};

/** Formats a query as one truncated line for messages. */
const described = (query: unknown): string => oneLine(textOf(query)).slice(0, MAX_DESCRIPTION_CHARACTERS);

const textOf = (query: unknown): string => {
  try {
    return JSON.stringify(query) ?? String(query);
  } catch {
    return typeof query;
  }
};

const isChangeable = (value: unknown): boolean => typeof value === 'object' && value !== null;

const kindOf = (value: unknown): string => (value === undefined || value === null ? String(value) : `a ${typeof value}`);
