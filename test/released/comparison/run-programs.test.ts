import { expect, test } from 'vitest';
import { compareOutputs } from './run-programs.js';

test('changed, reordered, missing and new results are differences', () => {
  const found = compareOutputs(
    'p',
    { stdout: 'same: 1\nsum: { n: 60 }\nrow: 1\nrow: 2\ngone: 3\n' },
    { stdout: 'same: 1\nsum: { n: 0 }\nrow: 2\nrow: 1\nnoise\n' },
  );
  expect(found.map(({ name, before, now }) => [name, before, now])).toEqual([
    ['sum', '{ n: 60 }', '{ n: 0 }'],
    ['row', '1\n2', '2\n1'],
    ['gone', '3', '(not printed)'],
    ['(no label)', '(not printed)', 'noise'],
  ]);
});

test.each([{ stdout: '' }, { stdout: 'sum: 60\n', failure: 'ended with 1' }])(
  'a program that ends with %j on both versions is reported',
  (output) => {
    expect(compareOutputs('p', output, output)).toMatchObject([{ name: '(exit)' }]);
  },
);
