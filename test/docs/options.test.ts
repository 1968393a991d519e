import { expect, test } from 'vitest';
import { DEFAULTS } from '../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { DEFAULTS as REGISTER } from '../../packages/core/src/consensus/register/options.js';
import { DEFAULTS as SYNOD } from '../../packages/core/src/consensus/synod/options.js';
import { textOf } from './blocks.js';

const UNITS: Readonly<Record<string, number>> = { ms: 1, KiB: 1024, MiB: 1024 ** 2 };

/** Parses the default in a table cell: a number with its unit, a literal, or else the cell's text. */
const valueIn = (cell: string): unknown => {
  if (cell === '`true`') return true;
  const [, number, unit = 'ms'] = /^([\d,.]+)(?: (ms|KiB|MiB))?$/.exec(cell) ?? [];
  return number === undefined ? (/^`'(\w+)'`$/.exec(cell)?.[1] ?? cell) : Number(number.replaceAll(',', '')) * (UNITS[unit] as number);
};

const defaultsIn = (section: string): Readonly<Record<string, unknown>> => {
  const [, text = ''] = textOf('docs/reference/options.md').split(`\n${section}\n`);
  const rows = (text.split('\n## ')[0] as string).matchAll(/^\| `([\w.]+)` \| ([^|]*) \|/gm);
  return Object.fromEntries([...rows].map(([, name = '', cell = '']) => [name, valueIn(cell)]));
};

/** Flattens the options: `{ election: { min: 400 } }` becomes `{ 'election.min': 400 }`. */
const flat = (options: object): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(options).flatMap(([name, value]) =>
      typeof value === 'object' ? Object.entries(value as object).map(([inner, at]) => [`${name}.${inner}`, at]) : [[name, value]],
    ),
  );

test('the page has every option of multiPaxos with its default', () => {
  expect(defaultsIn('## All options of `multiPaxos`')).toEqual({ ...flat(DEFAULTS), format: 'The newest' });
});

test('the page has the defaults of registers and of single decisions', () => {
  expect(defaultsIn('## Options of `register`')).toMatchObject(flat(REGISTER));
  expect(defaultsIn('## Options of `synod`')).toMatchObject(flat(SYNOD));
});
