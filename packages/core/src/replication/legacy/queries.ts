import type { Tell } from '../held-state.js';
import { isDevelopment } from '../values/warnings.js';
import { ViewToRead } from './view-to-read.js';

/** So often a query of a large state is watched before it is believed to change nothing. */
const WATCHED = 20;
/** From then on, every so often. */
const SOMETIMES = 50;
/** The most queries whose names are remembered. The others are always watched. */
const MOST_NAMES = 1000;

/**
 * Has queries read a state which they must not change: only this replica would have the change. Whoever writes the program is told by an error. Elsewhere
 * callers get the answer that a copy gives, and the operator is told.
 */
export class Queries {
  /** By name, how often it was asked without changing anything. */
  readonly #good = new Map<string, number>();
  readonly #view = new ViewToRead();

  constructor(private readonly tell: Tell) {}

  /**
   * `show` gives the query its view of the state, and `copy` one that it may change. `isLarge`: a view would take many times as long as the state itself, for
   * a query that reads much of it.
   */
  ask<State, Answer>(query: (state: State) => Answer, name: () => string, state: Shown<State>): Answer {
    const isWritten = isDevelopment();
    const called = state.isLarge ? name() : '';
    const good = this.#good.get(called) ?? 0;
    if (state.isLarge && !isWritten && good >= WATCHED && good % SOMETIMES !== 0) {
      this.#good.set(called, good + 1);
      return query(state.itself);
    }
    const view = this.#view;
    view.begin();
    try {
      const answer = view.originalOf(query(state.shown(view)));
      if (!view.wasRefused) {
        this.#believe(called, good, state.isLarge);
        return answer;
      }
    } catch (error) {
      if (!view.wasRefused && !needsNoView(error)) throw error;
    }
    const answer = query(state.copy());
    if (!view.wasRefused) {
      this.#believe(called, good, state.isLarge);
      return answer;
    }
    this.#good.delete(called);
    const found = `the query ${name()} changes the value that it reads. Only this replica would have the change, and differ from the others. Let it change copies: value.list.toSorted(…) or [...value.list].sort(…), and not value.list.sort(…)`;
    if (isWritten) throw new TypeError(found);
    this.tell(`query ${name()}`, `${found}. It was given a copy, so nothing has happened`);
    return answer;
  }

  #believe(called: string, good: number, isLarge: boolean): void {
    if (isLarge && this.#good.size < MOST_NAMES) this.#good.set(called, good + 1);
  }
}

/**
 * Whether the query did what cannot be done with a view, such as `structuredClone`. Any other error is its own, and a copy of the whole state would only
 * lead to it again: most often it has looked for something that is not there.
 */
const needsNoView = (error: unknown): boolean =>
  error instanceof Error && (error.name === 'DataCloneError' || error.message.includes('incompatible receiver'));

/** A state, as queries get it. */
export interface Shown<State> {
  readonly isLarge: boolean;
  readonly itself: State;
  shown(view: ViewToRead): State;
  copy(): State;
}
