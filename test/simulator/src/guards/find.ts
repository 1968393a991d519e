import { type ESTree, parseSync, Visitor } from 'rolldown/utils';

/** A small deliberate change to a source file, which a test should detect. */
export interface Mutant {
  readonly kind: 'condition' | 'clamp' | 'boundary' | 'offset' | 'statement';
  /** Counted from 1. */
  readonly line: number;
  /** The offsets of the original expression in the source. */
  readonly start: number;
  readonly end: number;
  /** The original expression, on one line. */
  readonly original: string;
  readonly replacement: string;
  /** The offset of the operator of a `boundary` mutant. */
  readonly operatorAt?: number;
}

/** Maps each comparison to the one that differs only for equal operands. */
const BOUNDARIES: Readonly<Record<string, string>> = { '<': '<=', '<=': '<', '>': '>=', '>=': '>' };
const EXITS = ['ReturnStatement', 'ContinueStatement', 'BreakStatement', 'ThrowStatement'];
/** Tracing does not affect behaviour, and a constructor cannot omit `super()`. */
const EXEMPT = /\btracing\b|^super\(|^[\w.#?]*\btrace(\?\.)?\(/;

const exitsEarly = (statement: ESTree.Statement | undefined): boolean =>
  statement?.type === 'BlockStatement' ? exitsEarly(statement.body.at(-1)) : EXITS.includes(statement?.type ?? '');

const isConnective = (node: ESTree.Expression): boolean => node.type === 'LogicalExpression' && node.operator !== '??';

/** Returns the mutants of a TypeScript source, in source order. */
export const findMutants = (source: string): readonly Mutant[] => {
  const mutants: Mutant[] = [];
  const textOf = ({ start, end }: ESTree.Span): string => source.slice(start, end);
  const add = (kind: Mutant['kind'], node: ESTree.Span, replacement: string, operatorAt?: number): void => {
    const { start, end } = node;
    const original = textOf(node).replace(/\s+/g, ' ');
    if (EXEMPT.test(original) || original === replacement) return;
    const line = source.slice(0, start).split('\n').length;
    mutants.push({ kind, line, start, end, original, replacement, ...(operatorAt !== undefined && { operatorAt }) });
  };
  const { program } = parseSync('source.ts', source, { preserveParens: true });
  new Visitor({
    IfStatement: ({ test, consequent, alternate }) => {
      const operator = test.type === 'LogicalExpression' ? test.operator : undefined;
      const exits = exitsEarly(consequent);
      if (exits && operator !== '||') add('condition', test, 'false');
      if ((!exits || alternate !== null) && operator !== '&&') add('condition', test, 'true');
    },
    ConditionalExpression: ({ test }) => {
      for (const replacement of ['true', 'false']) add('condition', test, replacement);
    },
    LogicalExpression: ({ left, operator, right }) => {
      if (operator === '??') return;
      for (const operand of [left, right]) if (!isConnective(operand)) add('condition', operand, String(operator === '&&'));
    },
    BinaryExpression: (node) => {
      const { left, operator, right } = node;
      const boundary = BOUNDARIES[operator];
      if (boundary !== undefined) add('boundary', node, `${textOf(left)} ${boundary} ${textOf(right)}`, source.indexOf(operator, left.end));
      else if ((operator === '+' || operator === '-') && textOf(right) === '1') add('offset', node, textOf(left));
    },
    CallExpression: (node) => {
      const callee = textOf(node.callee);
      if ((callee !== 'Math.max' && callee !== 'Math.min') || node.arguments.length < 2) return;
      for (const dropped of node.arguments) {
        const others = node.arguments.filter((argument) => argument !== dropped).map(textOf);
        add('clamp', node, `${callee}(${others.join(', ')})`);
      }
    },
    ExpressionStatement: ({ expression }) => add('statement', expression, 'undefined'),
  }).visit(program);
  return mutants.sort((a, b) => a.start - b.start || b.end - a.end);
};
