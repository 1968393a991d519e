import { OverloadedError, RefusedError, StoppedError, UnknownOutcomeError } from '@synod/core';
import { type OutcomeState, type OutcomeSteps, outcomeSpecification, type Told, TraceValidator } from '@synod/core/specification';
import { expect, test } from 'vitest';
import type { Settle } from '../../../packages/core/src/consensus/calls/call-completion.js';
import { unknownOutcome } from '../../../packages/core/src/consensus/calls/unknown-outcome.js';

const MOVES = [
  // What becomes of the command.
  ...(['execute', 'end', 'forget'] as const),
  // A caller who was told "unknown" asks again, at a node that takes the question or does not.
  ...(['ask', 'ask when full', 'ask when stopped'] as const),
  // The answer to the question: the truth, or that nobody knows yet.
  ...(['answer', 'answer that it is unknown'] as const),
];
type Move = (typeof MOVES)[number];

/** More callers at once, and more attempts, are as these. */
const MOST = 3;

/** One command, whose caller was told that the outcome is unknown, and what came after that. */
class History {
  readonly #follower = new TraceValidator<OutcomeState, OutcomeSteps>(outcomeSpecification);
  readonly #soon: (() => void)[] = [];
  readonly #door = { soon: (work: () => void) => void this.#soon.push(work), obstacle: () => undefined };
  #node: 'takes questions' | 'is full' | 'has stopped' = 'takes questions';
  #attempts = 0;
  #waiting = 0;
  #question: Settle<string> | undefined;
  #errors: UnknownOutcomeError<string>[] = [];

  constructor(moves: readonly Move[]) {
    this.#take('send', {});
    this.#unknown(this.#attempt());
    for (const move of moves) this.#does(move);
  }

  get told(): readonly Told[] {
    return this.#follower.state.told;
  }

  /** Histories with the same go on in the same way. */
  get state(): string {
    return JSON.stringify([this.#follower.state, this.#question !== undefined, this.#waiting, Math.min(this.#attempts, MOST)]);
  }

  may(move: Move): boolean {
    const { happened, isOver, isForgotten } = this.#follower.state;
    switch (move) {
      case 'execute':
      case 'end':
      case 'forget':
        return this.#follower.violationOf(move, {}) === undefined;
      case 'answer':
        return this.#question !== undefined && !isForgotten && (happened > 0 || isOver);
      case 'answer that it is unknown':
        return this.#question !== undefined;
      default:
        return this.#waiting < MOST;
    }
  }

  #does(move: Move): void {
    if (move === 'execute' || move === 'end' || move === 'forget') return this.#take(move, {});
    if (move === 'answer' || move === 'answer that it is unknown') this.#answer(move === 'answer');
    else {
      this.#node = move === 'ask' ? 'takes questions' : move === 'ask when full' ? 'is full' : 'has stopped';
      // Each error that anybody was told may be used, again and again.
      for (const error of new Set([this.#errors[0], this.#errors.at(-1)])) this.#askBy(error as UnknownOutcomeError<string>);
    }
    for (const work of this.#soon.splice(0)) work();
  }

  #askBy(error: UnknownOutcomeError<string>): void {
    this.#waiting++;
    error.retry$().subscribe({
      next: (value) => {
        expect(value).toBe('result');
        this.#tell('done');
      },
      error: (why) => {
        if (why instanceof UnknownOutcomeError) this.#unknown(why);
        else if (why instanceof RefusedError) this.#tell('never');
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
    else if (this.#follower.state.happened > 0) question.resolve('result');
    else question.reject(new RefusedError('UNAVAILABLE', 'it was too late'));
  }

  /** Somebody waits for the command in vain. */
  #attempt(): UnknownOutcomeError<string> {
    const attempt = ++this.#attempts;
    const ask = (settle: Settle<string>): void => {
      // What earlier attempts knew may be forgotten; and one question at a time is enough.
      expect([attempt, this.#question]).toEqual([this.#attempts, undefined]);
      if (this.#node === 'is full') throw new OverloadedError('its queue is full');
      if (this.#node === 'has stopped') throw new StoppedError('NOT_RUNNING', 'it has stopped');
      this.#question = settle;
    };
    return unknownOutcome('no outcome in time', { mayBe: 'it may have happened', ask }, this.#door);
  }

  #unknown(error: UnknownOutcomeError<string>): void {
    this.#errors.push(error);
    this.#tell('unknown');
  }

  #tell(outcome: Told): void {
    if (this.#waiting > 0) this.#waiting--;
    this.#take('tell', { outcome });
  }

  #take<Kind extends keyof OutcomeSteps>(kind: Kind, step: OutcomeSteps[Kind]): void {
    const wrong = this.#follower.take(kind, step);
    if (wrong !== undefined) throw new Error(wrong);
  }
}

test('whoever asks again what became of a command is told what the specification of outcomes allows, in every state', () => {
  const seen = new Map([[new History([]).state, [] as readonly Move[]]]);
  const told = new Set<string>();
  const taken = new Set<Move>();
  // What is found is looked at, too.
  for (const moves of seen.values())
    for (const move of MOVES) {
      if (!new History(moves).may(move)) continue;
      const next = new History([...moves, move]);
      taken.add(move);
      told.add(next.told.join(', '));
      if (!seen.has(next.state)) seen.set(next.state, [...moves, move]);
    }
  expect([...told].sort()).toEqual(['unknown', 'unknown, done', 'unknown, never']);
  expect([...taken].sort()).toEqual([...MOVES].sort());
});
