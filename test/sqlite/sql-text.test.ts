import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { blankCommentsAndQuoted, namesBeforeParenthesis, portableText, withoutLiterals } from '../../packages/sqlite/src/sql-text.js';

/** The pattern with which releases up to 0.14 have computed the checksums in the log. */
const RELEASED_QUOTED = /'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|\[[^\]]*\]|--.*|\/\*[\s\S]*?(?:\*\/|$)/g;

test('finds the same quoted texts and comments as earlier releases', () => {
  const sql = fc.string({ unit: fc.constantFrom(...`'"\`[]-/*a\r\n`), maxLength: 16, size: 'max' });
  const isAsReleased = (text: string): boolean =>
    blankCommentsAndQuoted(text) === text.replace(RELEASED_QUOTED, (found) => ' '.repeat(found.length));
  fc.assert(fc.property(sql, isAsReleased), { numRuns: 3000 });
});

test('scans a literal of any length', () => {
  expect(blankCommentsAndQuoted(`x'${'a'.repeat(2e7)}'`).trim()).toBe('x');
});

test('a no-break space is a name, as in SQLite, and no whitespace', () => {
  expect([...namesBeforeParenthesis('f \u00a0\n("g" (')].map(({ name }) => name)).toEqual(['\u00a0', 'g']);
});

test('a message quotes only the start of a statement, without its data', () => {
  expect(withoutLiterals(`SELECT 'a', 1, "c 2" /* b */, 'unclosed "x" 3`)).toBe('SELECT …, …, "c 2"  , …');
  expect(withoutLiterals(`SELECT '${'secret'.repeat(1000)}'`)).toBe('SELECT … …');
});

test.each([
  ['SELECT 1 -- a\r?\u2028(\r\n, 2', 'SELECT 1 -- a ? (\r\n, 2'],
  [`SELECT $a, NOT@a, :b, '@a\r'`, `SELECT $a, NOT $a, :b, '@a\r'`],
])('the portable text of %j is %j', (sql, portable) => {
  expect(portableText(sql)).toBe(portable);
});
