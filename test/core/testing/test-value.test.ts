import { replicated, type SubmitOptions, silentLogger } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { expect, expectTypeOf, test } from 'vitest';

const v1 = replicated({
  initial: { balances: new Map<string, number>(), extra: undefined as unknown },
  commands: {
    add: ({ balances }, { name, amount }: { name: string; amount: number }) => {
      const balance = (balances.get(name) ?? 0) + amount;
      balances.set(name, balance);
      if (balance < 0) throw new Error('insufficient funds');
      return balance;
    },
    storeFunction: (value) => void (value.extra = () => {}),
    stamp: (_value, _: undefined, { time, random }) => ({ time, drawn: random() }),
  },
  reads: { all: (value) => value.balances },
});
const v2 = v1.next({
  migrate: (old) => ({ ...old, owner: ([...old.balances.keys()][0] as string).toUpperCase() }),
  reads: { owner: (value) => value.owner },
});

const quiet = { logger: silentLogger };
const failsWith = (code: string) => expect.objectContaining({ code });

test('commands and reads are typed synchronous functions, whose results share nothing with the value', () => {
  const bank = testValue(v1);
  expect(bank.add({ name: 'ada', amount: 5 })).toBe(5);
  bank.all().clear();
  expect(bank.all()).toEqual(new Map([['ada', 5]]));
  expect(testValue(v1).all().size).toBe(0);
  expectTypeOf(bank.add).toExtend<(argument: { name: string; amount: number }, options?: SubmitOptions) => number>();
  expectTypeOf(bank.add).parameter(0).toEqualTypeOf<{ name: string; amount: number }>();
});

test('a call fails with the code that a client would get, and is rolled back', () => {
  const bank = testValue(v1, quiet);
  expect(() => bank.add({ name: 'ada', amount: -1 })).toThrow(failsWith('COMMAND_THREW'));
  expect(() => bank.storeFunction()).toThrow(failsWith('NOT_PLAIN_DATA'));
  expect(() => bank.add({ name: new Blob([]) as never, amount: 1 })).toThrow(failsWith('NOT_PLAIN_DATA'));
  expect(bank.all().size).toBe(0);
  expect(bank.add({ name: 'ada', amount: 1 })).toBe(1);
});

test('a command sees the time of the given clock, which never decreases', () => {
  let time = 1000;
  const one = testValue(v1, { now: () => time });
  expect(one.stamp()).toEqual({ drawn: expect.any(Number), time: 1000 });
  time = 500;
  expect(one.stamp().time).toBe(1000);
});

test('a later version migrates a copy of an earlier test value', () => {
  const old = testValue(v1);
  old.add({ name: 'ada', amount: 5 });
  const bank = testValue(v2, { from: old });
  expect([bank.owner(), bank.add({ name: 'ada', amount: 1 }), old.all().get('ada')]).toEqual(['ADA', 6, 5]);
  expect(() => testValue(v2)).toThrow(TypeError);
});

test('testValue refuses a group in place of a value, and a definition in place of a test value', () => {
  expect(() => testValue(v1.group as never)).toThrow(failsWith('BAD_OPTION'));
  expect(() => testValue(v1, { from: v1 })).toThrow(failsWith('BAD_OPTION'));
});
