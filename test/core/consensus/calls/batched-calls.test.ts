import {
  type ActorContext,
  BatchedCalls,
  type Call,
  type CallAnswer,
  type CallBatch,
  type CallSettled,
  type Effect,
  Effects,
} from '@synod/core/consensus';
import { failedOutcome, withinBytes } from '@synod/core/internal';
import { describe, expect, test } from 'vitest';
import { AddressBook } from '../../../../packages/core/src/actor/address.js';

/** Returns the calls of a node whose clock the test controls. */
const node = (isCertain = false) => {
  const self = new AddressBook().of('a', 'g', 'proposer');
  let now = 0;
  const timers: number[] = [];
  const settled: [string, CallAnswer['outcome']][] = [];
  const begun: [CallBatch, readonly string[]][] = [];
  const perform = (effect: Effect): void => {
    if (effect.effect === 'startTimer') timers.push(now + effect.delay);
    if (effect.effect !== 'send' || effect.message.kind !== 'settled') return;
    const { call, answer } = effect.message as unknown as CallSettled<string>;
    settled.push([call.details, answer.outcome]);
  };
  const context = { self, now: () => now, address: (role: string) => new AddressBook().of('a', 'g', role) } as unknown as ActorContext;
  const calls = new BatchedCalls<string>(
    context,
    new Effects(perform),
    { callers: 4, batch: 2, commandBytes: 10 },
    {
      typeOf: ({ type }) => type,
      begin: (_, batch, of) => begun.push([batch, of.map(({ details }) => details)]),
      giveUp: () => isCertain,
    },
  );
  const call = (name: string, deadline = 100, type: Call['type'] = 'command', bytes = 1): Call<string> => ({
    ...{ type, deadline, details: name, payload: new Uint8Array(bytes) },
    ...{ settle: () => {}, stopped: () => {} },
  });
  return {
    ...{ calls, settled, begun, timers, call },
    submit: (...given: Parameters<typeof call>) => calls.submit({ kind: 'submit', call: call(...given) }),
    at: (time: number) => {
      now = time;
      calls.onDeadline();
    },
  };
};

const done = { outcome: 'done', value: new Uint8Array(0) } as const;

describe('calls of a turn', () => {
  test('are split into numbered batches of one type, within the limits', () => {
    const { submit, calls, begun } = node();
    submit('x', 100, 'command', 6);
    submit('read', 100, 'query');
    submit('y', 100, 'command', 6);
    calls.flush();
    expect(begun).toEqual([
      [{ first: 1, size: 1 }, ['x']],
      [{ first: 2, size: 1 }, ['y']],
      [{ first: 3, size: 1 }, ['read']],
    ]);
    expect(calls.floor).toBe(1);
    calls.settleCalls(1, [done]);
    expect([calls.floor, calls.size]).toEqual([2, 2]);
  });

  test('wait while the protocol is not ready, and are refused at their deadline', () => {
    const { submit, calls, begun, settled, at } = node();
    submit('x');
    calls.flush(() => false);
    at(100);
    calls.flush();
    expect([begun, settled]).toEqual([[], [['x', 'refused']]]);
  });

  test('are refused beyond the limit on callers', () => {
    const { submit, settled } = node();
    for (const name of 'abcde') submit(name);
    expect(settled).toEqual([['e', 'overloaded']]);
  });
});

describe('a command without an outcome at its deadline', () => {
  test('is unknown, and one retry receives its result', () => {
    const { submit, calls, call, settled, at, timers } = node();
    submit('x');
    submit('y', 200);
    calls.flush();
    expect(timers).toEqual([100]);
    at(100);
    expect([settled, timers]).toEqual([[['x', 'unknown']], [100, 200]]);
    calls.settleCalls(1, [done, done]);
    for (const name of ['again', 'and again']) calls.retryCall({ kind: 'again', number: 1, call: call(name) });
    expect(settled.slice(1)).toEqual([
      ['y', 'done'],
      ['again', 'done'],
      ['and again', 'unknown'],
    ]);
  });

  test('accepts one retry at a time', () => {
    const { submit, calls, call, settled, at } = node();
    submit('x');
    calls.flush();
    at(100);
    for (const name of ['first', 'second']) calls.retryCall({ kind: 'again', number: 1, call: call(name, 300) });
    calls.settleCalls(1, [done]);
    expect(settled.slice(1)).toEqual([
      ['second', 'unknown'],
      ['first', 'done'],
    ]);
  });

  test('is refused if its batch certainly has no effect, and the other commands form a new batch', () => {
    const { submit, calls, settled, begun, at } = node(true);
    submit('x');
    submit('y', 200);
    calls.flush();
    at(100);
    expect(settled).toEqual([['x', 'refused']]);
    calls.flush();
    expect(begun.at(-1)).toEqual([{ first: 3, size: 1 }, ['y']]);
    calls.settleCalls(3, [done]);
    expect([settled.at(-1), calls.size]).toEqual([['y', 'done'], 0]);
  });
});

test('a query is refused at its deadline, and its batch is awaited while any caller waits', () => {
  const { submit, calls, settled, at } = node();
  submit('x', 100, 'query');
  submit('y', 200, 'query');
  calls.flush();
  at(100);
  expect([settled, calls.isAwaited({ first: 1, size: 2 })]).toEqual([[['x', 'refused']], true]);
  // The floor keeps the outcomes of the batch from being discarded.
  expect(calls.floor).toBe(1);
  at(200);
  expect(calls.isAwaited({ first: 1, size: 2 })).toBe(false);
});

test('if outcomes exceed the size limit, the largest results are withheld, and refusals are kept', () => {
  const doneWith = (bytes: number) => ({ outcome: 'done', value: new Uint8Array(bytes) }) as const;
  const settled = withinBytes([doneWith(9), doneWith(3), failedOutcome('refused', 'for a long reason'), doneWith(4)], 10);
  expect(settled.map(({ outcome }) => outcome)).toEqual(['withheld', 'done', 'refused', 'done']);
});
