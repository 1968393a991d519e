import { SynodError } from '../../errors.js';
import { canonicalText } from './canonical-text.js';
import { EventList, type Interval } from './event-list.js';
import type { HistoryOperation, Invocation } from './history-format.js';
import { LinearizedSet } from './linearized-set.js';
import type { Model } from './model.js';
import { StateInterner } from './state-interner.js';
import { invocationOf, UnknownOperations } from './unknown-operations.js';
import { type TakenIndexes, VisitedSet } from './visited-set.js';

/** The search budget: the max number of model steps, and the number used so far. */
export interface Budget {
  readonly steps: number;
  used: number;
}

export type SearchResult<O extends HistoryOperation> =
  | { readonly outcome: 'linearizable'; readonly order: readonly O[] }
  | ({ readonly outcome: 'not linearizable' } & LongestPrefix<O>)
  | { readonly outcome: 'undecided' };

/** The longest valid order found, and the candidates for the next operation, none of which can follow it. */
interface LongestPrefix<O> {
  readonly prefix: readonly O[];
  readonly candidates: readonly O[];
}

/**
 * A point in the search for a linearization: the model's state, and the operations with an unknown outcome that were applied to reach it.
 */
interface SearchPosition<O> {
  readonly state: State;
  /**
   * Which operations with an unknown outcome are linearized so far. They are grouped by effect; for each group, this holds the index of the
   * operation after the last linearized one.
   */
  readonly taken: TakenIndexes;
  /** The unknown-outcome operations linearized since the last one with a known outcome, in order. */
  readonly detour: readonly O[];
}

/** A model state and its number. Equal states have equal numbers. */
interface State {
  readonly value: unknown;
  readonly number: number;
}

/** An operation with a known outcome that can be linearized next, and the resulting state. */
interface Move {
  readonly operation: number;
  readonly state: State;
}

/** A frame of the search stack: one linearized operation, and the search for its successor. */
interface Frame<O> {
  /** The index of the linearized operation; -1 at the root. */
  readonly operation: number;
  /**
   * The latest call time in ms of any read linearized so far. An unknown-outcome operation whose time limit is earlier can no longer be
   * linearized.
   */
  readonly lastRead: number;
  /** The operations with an unknown outcome that the search placed directly before the operation of this stack frame. */
  readonly detour: readonly O[];
  /**
   * The search positions to continue from: first the one right after this frame's operation, then the ones reached by also linearizing
   * unknown-outcome operations, fewest operations first.
   */
  readonly places: SearchPosition<O>[];
  /** Index of the position, among this stack frame's search positions, from which the search is currently continuing. */
  at: number;
  /** True if the search should also try to continue from its current point with an operation whose outcome is unknown. */
  leaves: boolean;
  /**
   * The operations that could be linearized next and are not tried yet, each with its resulting state. The search tries the last one first.
   */
  moves: Move[];
}

class OutOfSteps extends Error {}

/**
 * Searches for an order of the operations that the model allows and that keeps each operation between its call and its return. This is the
 * backtracking search of Wing and Gong (1993): take any operation called before all remaining returns, apply it to the model, and backtrack
 * when nothing can follow. With the memoization of Lowe (2017), it visits no position twice, so it terminates; without concurrency it takes
 * one model step per operation. The problem is NP-complete (Gibbons and Korach, 1997), hence the budget.
 *
 * The following rules prune the search without missing any order. An *unknown* operation is one with an unknown outcome. A *position*
 * (`SearchPosition`) consists of the linearized known operations, the state, and the unknown operations taken. One position *covers* another with
 * the same state and known operations if it took no unknown operation that the other did not: everything that can follow the other can then
 * follow it too.
 *
 * - A read-only operation that can be next is taken, and no alternative is tried there. Any order that takes it later stays valid if it
 *   moves here, because its result is the same and it affects no other operation. The exception is when some unknown operation can only
 *   precede it.
 * - An unknown operation that would not change the state is not taken, because the position before it covers the position after it. So no
 *   unknown read is ever taken.
 * - Unknown operations are taken as late as possible: only when the search is stuck without them, and then as few in a row as possible. The
 *   whole search is repeated with longer runs (iterative deepening), until it finds an order or no run was cut short. This affects only
 *   which order is found first. The search ends when all known operations are ordered, so unnecessary unknown operations are never taken.
 * - Unknown operations with the same effect are taken in call order (see `UnknownOperations`).
 * - A position that is covered by a visited one is not searched (see `VisitedSet`).
 */
export class Search<I extends Invocation, Result> {
  readonly #known: readonly HistoryOperation<I, Result>[];
  readonly #invocations: readonly I[];
  readonly #readOnly: readonly boolean[];
  readonly #results: readonly string[];
  readonly #unknown: UnknownOperations<I>;
  readonly #events: EventList;
  readonly #linearized: LinearizedSet;
  #visitedSet = new VisitedSet();
  readonly #stateInterner: StateInterner;
  readonly #stack: Frame<HistoryOperation<I, Result>>[] = [];
  /** Max number of unknown-outcome operations to linearize in a row. */
  #maxDetour = 0;
  /** True if the search skipped a branch because it had too many unknown-outcome operations in a row. */
  #wasCutOff = false;
  /** The greatest stack depth at which the search hit a dead end. */
  #depth = -1;
  /** The order of operations at the deepest dead end, and the candidates that could not follow it. */
  #longestPrefix: LongestPrefix<HistoryOperation<I, Result>> = { prefix: [], candidates: [] };

  constructor(
    operations: readonly HistoryOperation<I, Result>[],
    private readonly model: Model<unknown, I, Result>,
    private readonly budget: Budget,
  ) {
    this.#known = operations.filter(({ ret }) => ret !== null).sort((a, b) => a.call - b.call);
    this.#invocations = this.#known.map(invocationOf);
    this.#readOnly = this.#invocations.map((invocation) => model.readOnly?.(invocation) === true);
    this.#results = this.#known.map(({ result }) => canonicalText(result));
    this.#unknown = new UnknownOperations(
      operations.filter(({ ret }) => ret === null),
      (invocation) => model.effect?.(invocation) ?? canonicalText(invocation),
    );
    this.#events = new EventList(this.#known as readonly (HistoryOperation<I, Result> & Interval)[]);
    this.#linearized = new LinearizedSet(this.#known.length);
    this.#stateInterner = new StateInterner(model);
  }

  run(): SearchResult<HistoryOperation<I, Result>> {
    try {
      return this.#run();
    } catch (error) {
      if (error instanceof OutOfSteps) return { outcome: 'undecided' };
      throw error;
    }
  }

  #run(): SearchResult<HistoryOperation<I, Result>> {
    this.#restart();
    while (!this.#events.empty) {
      const frame = this.#stack.at(-1);
      if (frame === undefined) {
        if (!this.#wasCutOff) return { outcome: 'not linearizable', ...this.#longestPrefix };
        this.#maxDetour = Math.max(1, 2 * this.#maxDetour);
        this.#restart();
        continue;
      }
      const move = frame.moves.pop();
      if (move !== undefined) this.#applyMove(frame, move);
      else if (!this.#nextPosition(frame)) this.#backtrack(frame);
    }
    return { outcome: 'linearizable', order: this.#currentOrder() };
  }

  /**
   * Restarts the search from the model's initial state. Forgets the visited positions, so that it can enter branches that the previous pass
   * cut off for having too many unknown-outcome operations in a row.
   */
  #restart(): void {
    this.#wasCutOff = false;
    this.#visitedSet = new VisitedSet();
    this.#pushFrame(-1, [], { state: this.#stateInterner.of(this.model.initial), taken: this.#unknown.none, detour: [] });
  }

  #pushFrame(
    operation: number,
    detour: readonly HistoryOperation<I, Result>[],
    searchPosition: SearchPosition<HistoryOperation<I, Result>>,
  ): void {
    const before = this.#stack.at(-1)?.lastRead ?? Number.NEGATIVE_INFINITY;
    const lastRead = this.#readOnly[operation] ? Math.max(before, this.#known[operation]!.call) : before;
    const frame = { operation, lastRead, detour, places: [searchPosition], at: 0, leaves: true, moves: [] };
    this.#stack.push(frame);
    this.#findMoves(frame);
  }

  /**
   * Appends the move's operation to the order being built, unless the search has already visited the resulting state with the same
   * operations.
   */
  #applyMove(frame: Frame<HistoryOperation<I, Result>>, { operation, state }: Move): void {
    const { taken, detour } = frame.places[frame.at]!;
    this.#linearized.add(operation);
    if (!this.#visitedSet.markVisited(this.#linearized.text, state.number, taken, 0)) {
      this.#linearized.delete(operation);
      return;
    }
    this.#events.unlinkOperation(operation);
    this.#pushFrame(operation, detour, { state, taken, detour: [] });
  }

  /**
   * Moves the stack frame on to its next alternative, in which operations with an unknown outcome take effect first. Returns false if no
   * alternative is left.
   */
  #nextPosition(frame: Frame<HistoryOperation<I, Result>>): boolean {
    if (frame.leaves) this.#addPositions(frame);
    if (frame.at + 1 === frame.places.length) return false;
    frame.at++;
    this.#findMoves(frame);
    return true;
  }

  /** Backtracks from a dead end: pops the top stack frame, and removes its operation from the order being built. */
  #backtrack(frame: Frame<HistoryOperation<I, Result>>): void {
    if (this.#stack.length > this.#depth) {
      this.#depth = this.#stack.length;
      this.#longestPrefix = {
        prefix: this.#currentOrder(),
        candidates: this.#events.candidates().map((operation) => this.#known[operation]!),
      };
    }
    this.#stack.pop();
    if (frame.operation < 0) return;
    this.#events.relinkOperation(frame.operation);
    this.#linearized.delete(frame.operation);
  }

  /** Fills `frame.moves` with the operations that can be linearized next, because the model returns their observed results. */
  #findMoves(frame: Frame<HistoryOperation<I, Result>>): void {
    const { state, taken } = frame.places[frame.at]!;
    frame.moves = [];
    frame.leaves = true;
    for (const operation of this.#events.candidates()) {
      const { result, state: after } = this.#applyToModel(state, this.#invocations[operation]!);
      if (canonicalText(result) !== this.#results[operation]) continue;
      if (this.#readOnly[operation]) {
        if (after.number !== state.number) throw changedByReading(this.#invocations[operation]!);
        if (this.#unknown.isSettling(this.#known[operation]!.call, taken, frame.lastRead)) {
          frame.moves.push({ operation, state: after });
          continue;
        }
        frame.moves = [{ operation, state: after }];
        frame.leaves = false;
        return;
      }
      frame.moves.push({ operation, state: after });
    }
    frame.moves.reverse();
  }

  /** Adds the positions that one more unknown-outcome operation leads to. */
  #addPositions(frame: Frame<HistoryOperation<I, Result>>): void {
    const { state, taken, detour } = frame.places[frame.at]!;
    const time = this.#events.firstReturn;
    for (const [kind, { invocation }] of this.#unknown.kinds.entries()) {
      const next = this.#unknown.next(kind, taken, time, frame.lastRead);
      if (next === undefined) continue;
      const operation = this.#unknown.kinds[kind]!.operations[next] as HistoryOperation<I, Result>;
      if (detour.length === this.#maxDetour) {
        this.#wasCutOff = true;
        return;
      }
      const { state: after } = this.#applyToModel(state, invocation);
      if (after.number === state.number) continue;
      const nextTaken = taken.slice();
      nextTaken[kind] = next + 1;
      if (this.#visitedSet.markVisited(this.#linearized.text, after.number, nextTaken, detour.length + 1))
        frame.places.push({ state: after, taken: nextTaken, detour: [...detour, operation] });
    }
  }

  #applyToModel(state: State, invocation: I): { readonly state: State; readonly result: Result } {
    if (this.budget.used >= this.budget.steps) throw new OutOfSteps();
    this.budget.used++;
    const { state: after, result } = this.model.step(state.value, invocation);
    return { state: this.#stateInterner.of(after), result };
  }

  #currentOrder(): HistoryOperation<I, Result>[] {
    return this.#stack.flatMap(({ operation, detour }) => (operation < 0 ? [] : [...detour, this.#known[operation]!]));
  }
}

const changedByReading = (invocation: Invocation): SynodError =>
  new SynodError('BAD_MODEL', `the model declares ${canonicalText(invocation)} readOnly, but its step changed the state`);
