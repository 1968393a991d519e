import type { ActorContext } from '../../actor/actor.js';
import type { Membership } from '../../replication/log/membership.js';

/**
 * Returns the human-readable reason why an acceptor that the newest configuration does not count cannot vote. `hasPromised` is true if it
 * once counted, with its current generation.
 */
export const noVoteReason = (
  { newest, before, settled }: Membership,
  { self: { node }, generation }: Pick<ActorContext, 'self' | 'generation'>,
  hasPromised: boolean,
): string => {
  const member = newest.members.find((each) => each.node === node);
  if (member?.data === generation) return `it is a member that does not vote: it plays ${member.roles.join(', ')}`;
  if (member !== undefined)
    return `the members know it by other data, which it had before: node.members.change({ replace: ['${node}'] }) takes it in with these`;
  if (!hasPromised) return `it is no member yet: node.members.change({ add: ['${node}'] }) takes it in`;
  const isNeeded = settled.era < newest.era && before?.members.some((each) => each.node === node);
  return isNeeded
    ? 'it is to leave, and must stay on until that change is done'
    : 'it is no member any more: it may be turned off, and its data deleted';
};
