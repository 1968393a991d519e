import { expect, test } from 'vitest';
import { findMutants } from '../simulator/src/guards/find.js';
import { instrument, MutantSwitches } from '../simulator/src/guards/mutant-switches.js';

test('finds conditions, boundaries, statements, clamps and offsets, and ignores comments, strings and tracing', () => {
  const source = `/** if (a comment) return; */
    const vote = (ballot: Ballot): boolean => {
      if (ballot < promised || log.isFull('if (x) return')) return false;
      if (isNew) persist(ballot);
      if (tracing) trace(until);
      return Math.max(until, end + 1) && isLive;
    };`;
  expect(findMutants(source).map(({ line, original, replacement }) => `${line}: ${original} -> ${replacement}`)).toEqual([
    '3: ballot < promised -> false',
    '3: ballot < promised -> ballot <= promised',
    "3: log.isFull('if (x) return') -> false",
    '4: isNew -> true',
    '4: persist(ballot) -> undefined',
    '6: Math.max(until, end + 1) -> true',
    '6: Math.max(until, end + 1) -> Math.max(end + 1)',
    '6: Math.max(until, end + 1) -> Math.max(until)',
    '6: end + 1 -> end',
    '6: isLive -> true',
  ]);
});

const BODY = 'let sum = 0; if (a < 0 || (b - 1) >= a + 1) return -1; sum += Math.min(a, b); return sum > 1 ? sum : 0;';
const INPUTS = [-1, 0, 1, 2, 3].flatMap((a) => [-1, 0, 1, 2, 3].map((b) => [a, b]));

const instrumented = () => {
  const mutants = findMutants(`function f(a, b) { ${BODY} }`).map((mutant, id) => ({ ...mutant, id }));
  const switches = new MutantSwitches();
  const compile = (source: string): ((...args: number[]) => number) => new Function('mutantSwitches', `return ${source}`)(switches);
  return { mutants, switches, compile, source: `function f(a, b) { ${BODY} }` };
};

test('instrumented code behaves like the original, or like the source with the active mutant applied', () => {
  const { mutants, switches, compile, source } = instrumented();
  const resultsOf = (code: string): number[] => INPUTS.map((input) => compile(code)(...input));
  expect(resultsOf(instrument(source, mutants))).toEqual(resultsOf(source));
  for (const { id, start, end, replacement } of mutants) {
    switches.active = id;
    expect(resultsOf(instrument(source, mutants))).toEqual(resultsOf(`${source.slice(0, start)}(${replacement})${source.slice(end)}`));
  }
});

test('a mutant counts as reached only if it would have changed a value', () => {
  const { mutants, switches, compile, source } = instrumented();
  compile(instrument(source, mutants))(-1, 0);
  expect([...switches.reached].map((id) => mutants[id])).toMatchObject([{ original: 'a < 0', replacement: 'false' }]);
});
