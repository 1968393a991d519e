import { OverloadedError, RefusedError, StoppedError, UnknownOutcomeError } from '@synod/core';
import { TraceValidator } from '@synod/core/specification';
import { expect, test } from 'vitest';
import type { Settle } from '../../../../packages/core/src/consensus/calls/call-completion.js';
import { unknownOutcome } from '../../../../packages/core/src/consensus/calls/unknown-outcome.js';
import {
  type State as OutcomeState,
  type Steps as OutcomeSteps,
  outcomeSpecification,
  type Told,
} from '../../../../packages/core/src/specification/calls/outcome-specification.js';

const MOVES = [
  // Events of the command.
  ...(['execute', 'end', 'forget'] as const),
  // A caller retries after an unknown outcome, at a node that accepts or rejects the retry.
  ...(['ask', 'ask when full', 'ask when stopped'] as const),
  // The retry returns the true outcome, or another unknown outcome.
  ...(['answer', 'answer that it is unknown'] as const),
];
type Move = (typeof MOVES)[number];

/** Bounds the concurrent callers and the distinguished attempts. Larger numbers add no new behavior. */
const MAX_RETRIES = 3;

/** The history of one command after its caller has received an unknown outcome. */
class History {
  readonly #validator = new TraceValidator<OutcomeState, OutcomeSteps>(outcomeSpecification);
  readonly #soon: (() => void)[] = [];
  readonly #client = { soon: (work: () => void) => void this.#soon.push(work), obstacle: () => undefined };
  #node: 'takes questions' | 'is full' | 'has stopped' = 'takes questions';
  #attempts = 0;
  #waiting = 0;
  #question: Settle<string> | undefined;
  #errors: UnknownOutcomeError<string>[] = [];

  constructor(moves: readonly Move[]) {
    this.#take('send', {});
    this.#unknown(this.#attempt());
    for (const move of moves) this.#apply(move);
  }

  get outcomes(): readonly Told[] {
    return this.#validator.state.told;
  }

  /** Identifies the state: histories with equal keys have the same continuations. */
  get state(): string {
    return JSON.stringify([this.#validator.state, this.#question !== undefined, this.#waiting, Math.min(this.#attempts, MAX_RETRIES)]);
  }

  may(move: Move): boolean {
    const { happened, isOver, isForgotten } = this.#validator.state;
    switch (move) {
      case 'execute':
      case 'end':
      case 'forget':
        return this.#validator.violationOf(move, {}) === undefined;
      case 'answer':
        return this.#question !== undefined && !isForgotten && (happened > 0 || isOver);
      case 'answer that it is unknown':
        return this.#question !== undefined;
      default:
        return this.#waiting < MAX_RETRIES;
    }
  }

  #apply(move: Move): void {
    if (move === 'execute' || move === 'end' || move === 'forget') return this.#take(move, {});
    if (move === 'answer' || move === 'answer that it is unknown') this.#answer(move === 'answer');
    else {
      this.#node = move === 'ask' ? 'takes questions' : move === 'ask when full' ? 'is full' : 'has stopped';
      // Any error that a caller has received can be retried, any number of times.
      for (const error of new Set([this.#errors[0], this.#errors.at(-1)])) this.#retry(error as UnknownOutcomeError<string>);
    }
    for (const work of this.#soon.splice(0)) work();
  }

  #retry(error: UnknownOutcomeError<string>): void {
    this.#waiting++;
    error.retry$().subscribe({
      next: (value) => {
        expect(value).toBe('result');
        this.#report('done');
      },
      error: (why) => {
        if (why instanceof UnknownOutcomeError) this.#unknown(why);
        else if (why instanceof RefusedError) this.#report('never');
        else {
          expect(why).toBeInstanceOf(StoppedError);
          this.#waiting--;
        }
      },
    });
  }

  #answer(isTrue: boolean): void {
    const question = this.#question as Settle<string>;
    this.#question = undefined;
    if (!isTrue) question.reject(this.#attempt());
    else if (this.#validator.state.happened > 0) question.resolve('result');
    else question.reject(new RefusedError('UNAVAILABLE', 'it was too late'));
  }

  /** Returns the error of an attempt that timed out. */
  #attempt(): UnknownOutcomeError<string> {
    const attempt = ++this.#attempts;
    const ask = (settle: Settle<string>): void => {
      // Only the latest attempt is retried, and only one retry is in flight.
      expect([attempt, this.#question]).toEqual([this.#attempts, undefined]);
      if (this.#node === 'is full') throw new OverloadedError('its queue is full');
      if (this.#node === 'has stopped') throw new StoppedError('NOT_RUNNING', 'it has stopped');
      this.#question = settle;
    };
    return unknownOutcome('no outcome in time', { mayBe: 'it may have happened', ask }, this.#client);
  }

  #unknown(error: UnknownOutcomeError<string>): void {
    this.#errors.push(error);
    this.#report('unknown');
  }

  #report(outcome: Told): void {
    if (this.#waiting > 0) this.#waiting--;
    this.#take('tell', { outcome });
  }

  #take<Kind extends keyof OutcomeSteps>(kind: Kind, step: OutcomeSteps[Kind]): void {
    const wrong = this.#validator.take(kind, step);
    if (wrong !== undefined) throw new Error(wrong);
  }
}

test('retry$() reports only outcomes that the specification allows, in every reachable state', () => {
  const seen = new Map([[new History([]).state, [] as readonly Move[]]]);
  const outcomes = new Set<string>();
  const taken = new Set<Move>();
  // The iterator also visits the states that the loop adds.
  for (const moves of seen.values())
    for (const move of MOVES) {
      if (!new History(moves).may(move)) continue;
      const next = new History([...moves, move]);
      taken.add(move);
      outcomes.add(next.outcomes.join(', '));
      if (!seen.has(next.state)) seen.set(next.state, [...moves, move]);
    }
  expect([...outcomes].sort()).toEqual(['unknown', 'unknown, done', 'unknown, never']);
  expect([...taken].sort()).toEqual([...MOVES].sort());
});
