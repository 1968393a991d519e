import { expect, test } from 'vitest';
import { ValueColors } from '../../../packages/playground/src/page/value-colors.js';

test('each value has its own colour, also inside messages, whichever characters it contains', () => {
  const values = new ValueColors(['tea', 'client-0:56', 'a+b (c)', 'tea']);
  const [tea, call, sum] = ['tea', 'client-0:56', 'a+b (c)'].map((text) => values.colorOf(text));
  expect(new Set([tea, call, sum]).size).toBe(3);
  expect(values.colorOfMentionedValue('accept 1.b slot 55 = client-0:56')).toBe(call);
  expect(values.colorOfMentionedValue('accept 1.b: a+b (c)')).toBe(sum);
  expect([values.colorOfMentionedValue('steak'), values.colorOfMentionedValue('client-0:5')]).toEqual([undefined, undefined]);
});

test('a batch has the color of its first value', () => {
  const colors = new ValueColors(['tea', 'coffee']);
  expect(['coffee, tea', 'no-op'].map((text) => colors.colorOf(text))).toEqual(['var(--value-1)', undefined]);
});
