import { ALL_ROLES, type Topology } from '../../wiring/topology.js';
import type { DirectoryView, GroupMembers } from '../messages/directory.js';

export interface VoterSource {
  voters(): readonly string[];
  /** Returns all current members. Default: the voters. */
  members?(): readonly string[];
}

/** Name of the voting role in all protocols. */
const VOTER = 'acceptor';

/** Returns the voting nodes, given the cluster's initial topology and the groups whose membership has changed. */
export const votersOf = (topology: Topology, changed: readonly GroupMembers[]): readonly string[] => {
  const members = changed.flatMap(({ membership }) => membership.newest.members);
  const voting = members.filter(({ roles }) => roles.includes(VOTER) || roles.includes(ALL_ROLES)).map(({ node }) => node);
  if (voting.length > 0) return [...new Set(voting)];
  const initialVoters = topology.playing(VOTER);
  return initialVoters.length > 0 ? initialVoters : topology.nodes;
};

/** The cluster's voting nodes as far as this node knows: the initial ones, or the ones that its logs have named since. */
export const knownVoters = (topology: Topology, directoryView: () => DirectoryView | undefined): Required<VoterSource> => ({
  voters: () => votersOf(topology, directoryView()?.groups ?? []),
  members: () => directoryView()?.members ?? topology.nodes,
});
