import type { GroupStatus, NodeStatus } from '@synod/core';
import { oneLine } from '@synod/core/text';

/** Entries that a node may be behind the others, and still answer callers as they expect. */
const CLOSE = 10_000;
/** The most groups whose troubles are told in one answer. */
const MOST_TOLD = 5;

/**
 * Why this node should not be sent callers now, in words; undefined if it should. Asks nobody: it goes by what the node knows.
 *
 * A group that other nodes do not have yet, or have no more, is no reason: it can serve only when they are replaced as well, and whoever does that
 * one by one waits until each is ready.
 */
export const whyNotReady = ({ state, groups, identity }: Pick<NodeStatus, 'state' | 'groups' | 'identity'>): string | undefined => {
  if (state !== 'running') return `the node is ${state}`;
  const isOldCluster = identity !== undefined || Object.values(groups).some(({ isNew }) => isNew !== true);
  const troubles = Object.entries(groups).flatMap(([group, status]) => {
    if ((status.isNew && isOldCluster) || status.lackedBy !== undefined) return [];
    const trouble = troubleOf(status);
    return trouble === undefined ? [] : [oneLine(`group ${group}: ${trouble}`)];
  });
  if (troubles.length === 0) return undefined;
  const more = troubles.length - MOST_TOLD;
  return [...troubles.slice(0, MOST_TOLD), ...(more > 0 ? [`and ${more} more groups`] : [])].join('\n');
};

const troubleOf = ({ quarantined, obstacle, noVote, catchingUp, chosen, applied }: GroupStatus): string | undefined => {
  if (quarantined !== undefined) return `this node has quarantined slot ${quarantined.slot}: run "synod why"`;
  if (obstacle !== undefined) return obstacle;
  if (noVote !== undefined) return `this node has no vote: ${noVote}`;
  if (catchingUp !== undefined) return `this node is catching up: ${catchingUp}`;
  const behind = (chosen ?? 0) - (applied ?? chosen ?? 0);
  return behind > CLOSE ? `this node is catching up, and ${behind} entries behind` : undefined;
};
