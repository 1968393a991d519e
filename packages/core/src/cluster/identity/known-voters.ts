import { impliesCapability } from '../../replication/peer-capabilities.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';
import type { DirectoryView, GroupMembers } from '../messages/directory.js';

/** The membership information that `ClusterIdentity` needs. */
export interface VoterSource {
  /** Returns the current voting nodes. */
  voters(): readonly string[];
  /** Returns all current members. Default: the voters. */
  members?(): readonly string[];
  /**
   * True if `node`, provided that it belongs to this cluster, cannot be running a release without cluster ids. A frame from it that has no
   * cluster id is then rejected.
   */
  isNew(node: string): boolean;
  /**
   * True if some group's log uses a format so recent that releases without cluster ids cannot read it, so no member can still run such a
   * release.
   */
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
  /** True once some group's log uses a format too recent for releases without cluster ids. Cached, because formats are never downgraded. */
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

  isNew(node: string): boolean {
    return (this.topology.nodes.includes(node) || this.voters().includes(node)) && this.areNew;
  }

  get areNew(): boolean {
    this.#areNew ||= [...this.formats()].some((format) => typeof format === 'number' && impliesCapability(format, 'clusterIds'));
    return this.#areNew;
  }
}
