import { LEADERSHIP_LINES, NODE_FAULT_LINE, SLOT_RANGES, VIOLATION_VERBS } from '../history/text-patterns.js';

/** The entities that a violation message mentions. */
export interface Named {
  readonly nodes: ReadonlySet<string>;
  /** Slots or keys. */
  readonly cells: ReadonlySet<string>;
  /** Client operations, such as `client-0:17`. */
  readonly operations: ReadonlySet<string>;
  /** Ballots, such as `3.a`. */
  readonly ballots: ReadonlySet<string>;
}

const BALLOTS = /(?<![\w.:])(?:\d+:)?\d+\.[a-z][\w-]*/g;

/** Matches a mention of node `a`, which must be distinguished from the article. */
const isNodeA = new RegExp(
  `(?<![.\\w])a(?=[,;:)]|$| (?:${VIOLATION_VERBS})\\b)|\\b(?:at|on|node) a(?=[\\s,;:)]*(?:$|\\d|and\\b|or\\b))`,
  'm',
);

const isNamed = (node: string, text: string): boolean => {
  if (node === 'a') return isNodeA.test(text);
  const at = new RegExp(`(?<![.\\w-])${node.replaceAll('.', '\\.')}(?![.\\w-])`);
  return at.test(text);
};

/** Returns the slots that a string mentions: `slot 17`, `slots 17-18`, or `instance 17` in Egalitarian Paxos. */
export const slotsNamed = (text: string): readonly string[] =>
  [...text.matchAll(SLOT_RANGES)].flatMap(([, first, last]) => {
    const [from, to] = [Number(first), Number(last ?? first)];
    return Array.from({ length: Math.min(to - from, 1000) + 1 }, (_, i) => String(from + i));
  });

/** Extracts the nodes, cells, operations and ballots that a violation message mentions. */
export const namedIn = (text: string, nodes: readonly string[]): Named => ({
  nodes: new Set(nodes.filter((node) => isNamed(node, text))),
  cells: new Set([...slotsNamed(text), ...[...text.matchAll(/"([^"\n]+)"/g)].map(([, key]) => key as string)]),
  operations: new Set(text.match(/\b[a-z]+-\d+:\d+\b/g)),
  ballots: new Set(text.match(BALLOTS)),
});

/** True if a line is about leadership. These lines, and node faults, are needed to understand the history of any slot. */
const isAboutLeadership = (line: string): boolean => LEADERSHIP_LINES.some((pattern) => pattern.test(line));

/** True if a line is about leadership or nodes, not about individual slots. */
export const isTurn = (line: string): boolean => isAboutLeadership(line) || slotsNamed(line).length === 0;

/** True if a line is about a named node acting, sending or receiving at one of the named ballots. */
const isAtBallot = ({ nodes, ballots }: Named, line: string): boolean => {
  const [, who = '', what = ''] = /^[\d.]+ +(\S+(?: \S (?:\S+, )*\S+)?) +(.*)/.exec(line) ?? [];
  return who.split(/\W+/).some((node) => nodes.has(node)) && (what.match(BALLOTS) ?? []).some((ballot) => ballots.has(ballot));
};

/** True if a transcript line is relevant to the named entities. If too few are named to filter by, every line is relevant. */
export const isAbout = (named: Named, line: string): boolean => {
  const { nodes, cells, operations, ballots } = named;
  if (cells.size + operations.size === 0 && (nodes.size === 0 || ballots.size === 0)) return true;
  if (cells.size === 0 && isAtBallot(named, line)) return true;
  if (slotsNamed(line).some((slot) => cells.has(slot))) return true;
  if ((line.match(/[\w-]+(:\d+)?/g) ?? []).some((word) => operations.has(word) || (cells.has(word) && !/^\d/.test(word)))) return true;
  const [, node] = NODE_FAULT_LINE.exec(line) ?? [];
  return node === undefined ? isAboutLeadership(line) : nodes.size === 0 || nodes.has(node);
};
