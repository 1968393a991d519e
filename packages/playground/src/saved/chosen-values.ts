import type { NodeView } from '../history/node-view-builder.js';
import type { Choice } from '../page/chosen-value-tracker.js';

/**
 * Returns the values that any node knows to be chosen for a slot or key, each with the nodes whose votes presumably chose it. A recording
 * does not store its quorum system, so the voters are taken from the ballot with the most durable votes.
 */
export const choicesIn = (nodes: readonly NodeView[], cell: string): readonly Choice[] => {
  const known = nodes.flatMap(({ node, cells }) =>
    cells.filter(({ at }) => at === cell).map(({ chosen, vote }) => ({ node, chosen, vote })),
  );
  return [...new Set(known.flatMap(({ chosen }) => chosen ?? []))].map((text) => {
    const votes = known.flatMap(({ node, vote }) => (vote?.durable && vote.text === text ? [{ node, ballot: vote.ballot }] : []));
    const votersAt = (ballot: string): readonly string[] => votes.filter((vote) => vote.ballot === ballot).map(({ node }) => node);
    const [ballot] = votes.map((vote) => vote.ballot).sort((one, other) => votersAt(other).length - votersAt(one).length);
    return { text, at: 0, ...(ballot !== undefined && { by: { ballot, nodes: votersAt(ballot) } }) };
  });
};
