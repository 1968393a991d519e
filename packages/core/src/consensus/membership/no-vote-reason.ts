import type { ActorContext } from '../../actor/actor.js';
import { hasGeneration, type Membership } from '../../replication/log/membership.js';
import type { Diagnosed, NoVoteDiagnosis } from '../../status/diagnosis-codes.js';

/**
 * Returns why an acceptor that is not a voter in the newest configuration cannot vote, for its status. `hasPromised` is true if it has made
 * a promise with its current data, which distinguishes a removed node from one that is not added yet. `isFounder` is true if it has
 * formed the group with that data.
 */
export const noVoteReason = (
  { newest, before, settled }: Membership,
  { self: { node }, generation }: Pick<ActorContext, 'self' | 'generation'>,
  hasPromised: boolean,
  isFounder = false,
): Diagnosed<NoVoteDiagnosis> => {
  const member = newest.members.find((each) => each.node === node);
  if (member !== undefined && hasGeneration(member, generation, { ifFounder: isFounder })) {
    const { roles } = member;
    return { text: `it is a non-voting member with the roles ${roles.join(', ')}`, diagnosis: { code: 'NOT_A_VOTER', roles } };
  }
  if (member !== undefined)
    return {
      text: `the cluster has other data on record for it: node.members.change({ replace: ['${node}'] }) admits it with its current data`,
      diagnosis: { code: 'DATA_REPLACED' },
    };
  if (!hasPromised && !before?.members.some((each) => each.node === node && each.data === generation))
    return { text: `it is not a member yet: node.members.change({ add: ['${node}'] }) adds it`, diagnosis: { code: 'NOT_YET_MEMBER' } };
  const isNeeded = settled.era < newest.era && before?.members.some((each) => each.node === node);
  return isNeeded
    ? { text: 'it is being removed, and must keep running until that change completes', diagnosis: { code: 'LEAVING' } }
    : { text: 'it is no longer a member: it can be shut down and its data deleted', diagnosis: { code: 'REMOVED' } };
};
