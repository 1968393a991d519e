import { impliesCapability } from '../../replication/peer-capabilities.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';
import type { DirectoryView, GroupMembers } from '../messages/directory.js';

/** The membership information that `ClusterIdentity` needs. */
export interface VoterSource {
  /** Returns the current voting nodes. */
  voters(): readonly string[];
  /** Returns all current members. Default: the voters. */
  members?(): readonly string[];
  /** True if some group's log has a format that implies cluster ids. A storage converts its oldest data only then. */
  readonly areNew: boolean;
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
export class KnownVoters implements VoterSource {
  /** Cached, because formats are never downgraded. */
  #areNew = false;

  /** `formats` returns the format version that each group's replicated log is in, at the point up to which this node has executed it. */
  constructor(
    private readonly topology: Topology,
    private readonly directoryView: () => DirectoryView | undefined,
    private readonly formats: () => Iterable<unknown>,
  ) {}

  voters(): readonly string[] {
    return votersOf(this.topology, this.directoryView()?.groups ?? []);
  }

  members(): readonly string[] {
    return this.directoryView()?.members ?? this.topology.nodes;
  }

  get areNew(): boolean {
    this.#areNew ||= [...this.formats()].some((format) => typeof format === 'number' && impliesCapability(format, 'clusterIds'));
    return this.#areNew;
  }
}
