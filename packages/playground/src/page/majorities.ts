import { isHigher } from '../history/ballots.js';
import type { NodeView } from '../history/picture.js';
import type { Choice } from './chosen.js';

/** A set of nodes whose votes chose a value, or that promised a ballot. It is drawn as one outline. */
export interface Majority {
  readonly does: 'votes' | 'promises';
  readonly ballot: string;
  readonly nodes: readonly string[];
  /** The value that the nodes voted for. */
  readonly text?: string;
}

/**
 * Returns the quorums to outline: the nodes whose votes chose a value, and the nodes that have since promised a higher ballot. Two such
 * majorities intersect.
 *
 * `choices` are the chosen values of one cell; with a rule removed there may be several. If `alone` is true, votes are outlined even if no
 * promises followed them.
 */
export const majoritiesIn = (nodes: readonly NodeView[], choices: readonly Choice[], alone: boolean): readonly Majority[] => {
  const votes = choices.flatMap(({ text, by }) => (by === undefined ? [] : [{ does: 'votes' as const, text, ...by }]));
  const promised = nodes.flatMap((view) => (view.promised?.durable ? [{ node: view.node, ballot: view.promised.ballot }] : []));
  const ballot = promised.reduce((highest, each) => (isHigher(each.ballot, highest) ? each.ballot : highest), '');
  const isNext = ballot !== '' && votes.every((vote) => isHigher(ballot, vote.ballot)) && (alone || votes.length > 0);
  const asked = promised.filter((each) => each.ballot === ballot).map(({ node }) => node);
  // An outline around all nodes would convey nothing.
  const isSome = asked.length > 1 && (votes.length > 0 || asked.length < nodes.length);
  if (!isNext || !isSome) return alone ? votes : [];
  return [...votes, { does: 'promises', ballot, nodes: asked }];
};

/** Returns the nodes that all the majorities have in common, if there are at least two majorities. */
export const sharedBy = (majorities: readonly Majority[]): readonly string[] =>
  majorities.length < 2 ? [] : (majorities[0]?.nodes ?? []).filter((node) => majorities.every(({ nodes }) => nodes.includes(node)));
