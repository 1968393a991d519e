import { OverloadedError, RefusedError, StoppedError, UnknownOutcomeError } from '@synod/core';
import {
  type ActorContext,
  BatchedCalls,
  type CallBatch,
  CallClient,
  type CallSettled,
  type Effect,
  Effects,
  type RetryCall,
  type SubmitCall,
} from '@synod/core/consensus';
import { failedOutcome } from '@synod/core/internal';
import { SeededRandom } from '@synod/core/simulation';
import { TraceValidator } from '@synod/core/specification';
import type { Observable } from 'rxjs';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../../packages/core/src/actor/address.js';
import {
  type State as OutcomeState,
  type Steps as OutcomeSteps,
  outcomeSpecification,
  type Told,
} from '../../../../packages/core/src/specification/calls/outcome-specification.js';
import { seeds } from '../../../support/tier.js';
import { utf8 } from '../synod/scripted-roles.js';

const codec = { encode: (value: unknown) => utf8.encode(String(value)), decode: utf8.decode };
const codecs = { command: codec, result: codec, query: codec, answer: codec };

/** A batch in progress. `held` means that the node has not sent it yet. */
interface PendingBatch extends CallBatch {
  readonly names: readonly string[];
  is: 'held' | 'sent' | 'executed' | 'over';
}

/**
 * Runs a random walk of callers against a cluster that treats their commands in any way that the specification allows. Throws if a caller
 * receives an outcome that the specification forbids. Returns the count of each outcome.
 */
const runRandomWalk = (seed: number): Readonly<Record<Told, number>> => {
  const random = new SeededRandom(seed);
  const counts: Record<Told, number> = { done: 0, never: 0, unknown: 0 };
  const validators = new Map<string, TraceValidator<OutcomeState, OutcomeSteps>>();
  const validate = <Kind extends keyof OutcomeSteps>(name: string, kind: Kind, step: OutcomeSteps[Kind]): void => {
    const wrong = validators.get(name)?.take(kind, step);
    if (wrong !== undefined) throw new Error(`seed ${seed}, ${name}: ${wrong}`);
  };

  const book = new AddressBook();
  const self = book.of('a', 'g', 'proposer');
  let now = 0;
  let node: 'takes calls' | 'is full' | 'has stopped' = 'takes calls';
  const queue: (() => void)[] = [];
  const turn = (): void => {
    for (const work of queue.splice(0)) work();
  };

  const pending = new Set<PendingBatch>();
  const perform = (effect: Effect): void => {
    if (effect.effect !== 'send') return;
    if (effect.message.kind === 'flush') queue.push(() => calls.flush());
    else queue.push(() => client.settled(effect.message as unknown as CallSettled<undefined>));
  };
  const context = { self, now: () => now, address: () => self } as unknown as ActorContext;
  const calls = new BatchedCalls<undefined>(
    context,
    new Effects(perform),
    { callers: 6, batch: 3, commandBytes: 100 },
    {
      typeOf: ({ type }) => type,
      begin: (_, batch, of) => pending.add({ ...batch, names: of.map(({ payload }) => utf8.decode(payload)), is: 'held' }),
      giveUp: ({ first }) => {
        const held = [...pending].find((batch) => batch.first === first && batch.is === 'held');
        return held !== undefined && pending.delete(held);
      },
    },
  );
  const client: CallClient = new CallClient(
    {
      now: () => now,
      soon: (work) => void queue.push(work),
      send(message) {
        if (node === 'has stopped') throw new StoppedError('NOT_RUNNING', 'it has stopped');
        if (node === 'is full') throw new OverloadedError('its queue is full');
        queue.push(() =>
          message.kind === 'again' ? calls.retryCall(message as RetryCall<undefined>) : calls.submit(message as SubmitCall<undefined>),
        );
      },
    },
    codecs,
    { validate: () => {}, commandBytes: 100, details: () => undefined, mayLook: false },
  );

  /** The errors through which callers may still retry. */
  const errors: (readonly [name: string, UnknownOutcomeError])[] = [];
  const report = (name: string, outcome: Told): void => {
    counts[outcome]++;
    validate(name, 'tell', { outcome });
  };
  const listen = (name: string, answer$: Observable<unknown>): void => {
    const subscription = answer$.subscribe({
      next: (value) => {
        expect(value).toBe(`result of ${name}`);
        report(name, 'done');
      },
      error: (error) => {
        if (error instanceof RefusedError) report(name, 'never');
        else if (error instanceof UnknownOutcomeError) {
          errors.push([name, error]);
          report(name, 'unknown');
        } else expect(error).toBeInstanceOf(StoppedError);
      },
    });
    if (random.below(8) === 0) queue.push(() => subscription.unsubscribe());
  };
  const deadline = (): number => random.pick([1, 20, 200]);
  const submit = (): void => {
    const name = `c${validators.size}`;
    validators.set(name, new TraceValidator(outcomeSpecification));
    listen(name, client.submit$(name, { deadline: deadline() }));
  };
  const askAgain = (): void => {
    if (errors.length === 0) return;
    const [name, error] = random.pick(errors);
    listen(name, error.retry$({ deadline: deadline() }));
  };

  /** Advances a random batch by one step. */
  const advanceBatch = (): void => {
    if (pending.size === 0) return;
    const batch = random.pick([...pending]);
    const { first, names } = batch;
    const all = (kind: 'send' | 'execute' | 'end' | 'forget'): void => {
      for (const name of names) validate(name, kind, {});
    };
    const isForgotten = batch.is !== 'held' && random.below(6) === 0;
    if (isForgotten) {
      all('forget');
      if (random.below(2) === 0) calls.abandonBatch(batch);
      else {
        const outcomes = names.map(() => failedOutcome('lost', 'the outcome is unknown'));
        calls.settleCalls(first, outcomes);
      }
    } else if (batch.is === 'held') {
      all('send');
      batch.is = 'sent';
      return;
    } else if (batch.is === 'sent') {
      batch.is = random.pick(['executed', 'over'] as const);
      return all(batch.is === 'executed' ? 'execute' : 'end');
    } else if (batch.is === 'executed')
      calls.settleCalls(
        first,
        names.map((name) => ({ outcome: 'done', value: utf8.encode(`result of ${name}`) })),
      );
    else
      calls.settleCalls(
        first,
        names.map(() => failedOutcome('refused', 'it was too late')),
      );
    pending.delete(batch);
  };
  const wait = (): void => {
    now += random.below(30);
    calls.onDeadline();
  };
  const fill = (): void => {
    node = random.below(3) === 0 ? 'is full' : 'takes calls';
  };

  for (let i = 0; i < 300; i++)
    random.pick([submit, submit, askAgain, askAgain, advanceBatch, advanceBatch, advanceBatch, wait, fill, turn, turn, turn])();
  node = 'has stopped';
  client.stop();
  for (let i = 0; i < 10; i++) askAgain();
  turn();
  return counts;
};

test('callers receive only outcomes that the specification allows, under any failure of calls, their node or the cluster', () => {
  const all = { done: 0, never: 0, unknown: 0 };
  const runs = seeds(200);
  for (const seed of runs) {
    const counts = runRandomWalk(seed);
    for (const outcome of ['done', 'never', 'unknown'] as const) all[outcome] += counts[outcome];
  }
  expect(Math.min(all.done, all.never, all.unknown)).toBeGreaterThan(5 * runs.length);
});
