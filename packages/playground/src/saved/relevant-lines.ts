import { LEADERSHIP_LINES, NODE_FAULT_LINE, SLOT_RANGES, VIOLATION_VERBS } from '../history/text-patterns.js';

export interface MentionedEntities {
  readonly nodes: ReadonlySet<string>;
  readonly cells: ReadonlySet<string>;
  /** Client operations, such as `client-0:17`. */
  readonly operations: ReadonlySet<string>;
  /** The ballots that the invariant violation's message mentions, such as `3.a` (round 3 of node a). */
  readonly ballots: ReadonlySet<string>;
}

const BALLOTS = /(?<![\w.:])(?:\d+:)?\d+\.[a-z][\w-]*/g;

/** Matches a mention of the node named `a` in a text, but not the English article "a". */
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

/** Extracts the nodes, slots or keys, client operations and ballots that the message of an invariant violation mentions. */
export const namedIn = (text: string, nodes: readonly string[]): MentionedEntities => ({
  nodes: new Set(nodes.filter((node) => isNamed(node, text))),
  cells: new Set([...slotsNamed(text), ...[...text.matchAll(/"([^"\n]+)"/g)].map(([, key]) => key as string)]),
  operations: new Set(text.match(/\b[a-z]+-\d+:\d+\b/g)),
  ballots: new Set(text.match(BALLOTS)),
});

/** True if a line is about leadership. These lines, and node faults, are needed to understand the history of any slot. */
const isAboutLeadership = (line: string): boolean => LEADERSHIP_LINES.some((pattern) => pattern.test(line));

/** True if a transcript line concerns the cluster as a whole: it is about leadership, or mentions no log slot. */
export const isClusterLevelLine = (line: string): boolean => isAboutLeadership(line) || slotsNamed(line).length === 0;

/** True if a transcript line describes an action by a node that the invariant violation mentions, at a ballot that it also mentions. */
const isAtBallot = ({ nodes, ballots }: MentionedEntities, line: string): boolean => {
  const [, subject = '', action = ''] = /^[\d.]+ +(\S+(?: \S (?:\S+, )*\S+)?) +(.*)/.exec(line) ?? [];
  return subject.split(/\W+/).some((node) => nodes.has(node)) && (action.match(BALLOTS) ?? []).some((ballot) => ballots.has(ballot));
};

/**
 * True if a transcript line is relevant to the nodes, slots, operations or ballots that an invariant violation mentions. If the violation
 * mentions too few of these to filter by, every line is relevant.
 */
export const isAbout = (named: MentionedEntities, line: string): boolean => {
  const { nodes, cells, operations, ballots } = named;
  if (cells.size + operations.size === 0 && (nodes.size === 0 || ballots.size === 0)) return true;
  if (cells.size === 0 && isAtBallot(named, line)) return true;
  if (slotsNamed(line).some((slot) => cells.has(slot))) return true;
  if ((line.match(/[\w-]+(:\d+)?/g) ?? []).some((word) => operations.has(word) || (cells.has(word) && !/^\d/.test(word)))) return true;
  const [, node] = NODE_FAULT_LINE.exec(line) ?? [];
  return node === undefined ? isAboutLeadership(line) : nodes.size === 0 || nodes.has(node);
};
