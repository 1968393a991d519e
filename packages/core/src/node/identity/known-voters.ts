import { GIVEN_UP_FORMAT } from '../../replication/log/entry.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';
import type { DirectoryView } from '../directory/messages.js';
import type { MembershipView } from './cluster-identity.js';

/** Name of the voting role in all protocols. */
const VOTER = 'acceptor';

/** The cluster's voting nodes as far as this node knows: the initial ones, or the ones that its logs have named since. */
export class KnownVoters implements MembershipView {
  /** Caches `areNew`, which never reverts to false. */
  #areNew = false;

  /** `formats` returns the format of each log, as far as this node has executed it. */
  constructor(
    private readonly topology: Topology,
    private readonly heard: () => DirectoryView | undefined,
    private readonly formats: () => Iterable<unknown>,
  ) {}

  voters(): readonly string[] {
    const changed = this.heard()?.groups ?? [];
    const now = changed.flatMap(({ membership }) => membership.newest.members);
    const voting = now.filter(({ roles }) => roles.includes(VOTER) || roles.includes(ALL_ROLES)).map(({ node }) => node);
    if (voting.length > 0) return [...new Set(voting)];
    const began = this.topology.playing(VOTER);
    return began.length > 0 ? began : this.topology.nodes;
  }

  isNew(node: string): boolean {
    return (this.topology.nodes.includes(node) || this.voters().includes(node)) && this.areNew;
  }

  get areNew(): boolean {
    this.#areNew ||= [...this.formats()].some((format) => typeof format === 'number' && format >= GIVEN_UP_FORMAT);
    return this.#areNew;
  }
}
