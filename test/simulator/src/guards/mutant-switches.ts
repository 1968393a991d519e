import type { Mutant } from './find.js';

/** Returns the source with a run-time switch for each mutant, so that it is compiled only once. It calls the global `mutantSwitches`. */
export const instrument = (source: string, mutants: readonly (Mutant & { readonly id: number })[]): string => {
  // Outer expressions come first. A comparison is rewritten as a call, so it must be inside any other switch at the same place.
  const nested = mutants.toSorted((a, b) => a.start - b.start || b.end - a.end || (a.operatorAt ?? 0) - (b.operatorAt ?? 0));
  const edits = nested.flatMap(({ id, kind, start, end, replacement, operatorAt }, depth) => {
    const wrap = (before: string, after: string) => [
      { at: start, order: depth, removes: 0, text: before },
      { at: end, order: -1 - depth, removes: 0, text: after },
    ];
    if (operatorAt !== undefined) {
      const operator = source.slice(operatorAt, operatorAt + (source[operatorAt + 1] === '=' ? 2 : 1));
      return [
        ...wrap(`mutantSwitches.compare(${id}, '${operator}', `, ')'),
        { at: operatorAt, order: 0, removes: operator.length, text: ',' },
      ];
    }
    // The replacement is evaluated beside the original only if it cannot have side effects.
    const isPure = kind !== 'statement' && !/\(|\+\+|--|=/.test(replacement.replace(/^Math\.m..\(/, ''));
    const original = isPure ? `mutantSwitches.observe(${id}, (${replacement}\n), ` : `(mutantSwitches.reach(${id}), `;
    return wrap(`(mutantSwitches.isActive(${id}) ? (${replacement}\n) : ${original}(`, ')))');
  });
  let copied = 0;
  let result = '';
  for (const { at, removes, text } of edits.sort((a, b) => a.at - b.at || a.order - b.order)) {
    result += source.slice(copied, at) + text;
    copied = at + removes;
  }
  return result + source.slice(copied);
};

/** The run-time side of `instrument`: activates one mutant at a time. */
export class MutantSwitches {
  /** The mutants that would have changed a value while none was active. No other mutant can fail that run of the test. */
  readonly reached = new Set<number>();
  active: number | undefined;
  evaluations = 0;
  /** Ends a mutant's infinite loop. */
  maxEvaluations = Number.POSITIVE_INFINITY;

  isActive(id: number): boolean {
    if (++this.evaluations > this.maxEvaluations) throw new Error('the test does not terminate');
    return id === this.active;
  }

  reach(id: number): void {
    if (this.active === undefined) this.reached.add(id);
  }

  observe<T>(id: number, mutated: unknown, value: T): T {
    if (mutated === false ? value : value !== mutated) this.reach(id);
    return value;
  }

  compare(id: number, operator: '<' | '<=' | '>' | '>=', left: number, right: number): boolean {
    const isActive = this.isActive(id);
    if (left === right) {
      this.reach(id);
      return (operator.length === 2) !== isActive;
    }
    return operator === '<' ? left < right : operator === '<=' ? left <= right : operator === '>' ? left > right : left >= right;
  }
}
