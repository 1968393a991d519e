import { isHigher } from '../history/formatted-ballots.js';
import type { NodeView } from '../history/node-view-builder.js';
import type { Choice } from './chosen-value-tracker.js';

/** A set of nodes whose votes chose a value, or that promised a ballot. It is drawn as one outline. */
export interface Majority {
  readonly does: 'votes' | 'promises';
  readonly ballot: string;
  readonly nodes: readonly string[];
  /** The value that the outlined nodes voted for; absent if the outline shows promises. */
  readonly text?: string;
}

/**
 * Returns the quorums to outline in the diagram, to show that they intersect: the nodes whose votes chose a value, and the nodes that have
 * since promised a higher ballot.
 *
 * `choices` are the values chosen for one slot or key; there may be several if a rule of Paxos is removed. If `alone` is true, votes are
 * outlined even if no promises followed them.
 */
export const majoritiesIn = (nodes: readonly NodeView[], choices: readonly Choice[], alone: boolean): readonly Majority[] => {
  const votes = choices.flatMap(({ text, by }) => (by === undefined ? [] : [{ does: 'votes' as const, text, ...by }]));
  const promised = nodes.flatMap((view) => (view.promised?.durable ? [{ node: view.node, ballot: view.promised.ballot }] : []));
  const ballot = promised.reduce((highest, each) => (isHigher(each.ballot, highest) ? each.ballot : highest), '');
  const isNext = ballot !== '' && votes.every((vote) => isHigher(ballot, vote.ballot)) && (alone || votes.length > 0);
  const promisers = promised.filter((each) => each.ballot === ballot).map(({ node }) => node);
  // Outline the nodes that promised only if there are several. With no quorum of votes to compare with, also skip an outline around all
  // nodes, which would convey nothing.
  const isInformative = promisers.length > 1 && (votes.length > 0 || promisers.length < nodes.length);
  // Two chosen values already have two outlines.
  if (!isNext || !isInformative || (alone && votes.length > 1)) return alone ? votes : [];
  // A register chooses one value after another, and the new ballot must learn of the last.
  const last = votes.filter((vote) => !votes.some((other) => isHigher(other.ballot, vote.ballot))).slice(-1);
  return [...last, { does: 'promises', ballot, nodes: promisers }];
};

/** Returns the nodes in the intersection of the outlined quorums. Returns an empty list if there are fewer than two quorums. */
export const sharedBy = (majorities: readonly Majority[]): readonly string[] =>
  majorities.length < 2 ? [] : (majorities[0]?.nodes ?? []).filter((node) => majorities.every(({ nodes }) => nodes.includes(node)));
