import { errorFrom } from '../../../errors.js';
import type { Topology } from '../../../wiring/topology.js';
import type { GroupQuorums } from '../../quorums/named.js';
import { refuse } from '../../quorums/refuse.js';
import { UnknownQuorums } from '../../quorums/unknown.js';
import { type Placement, placed } from '../placement.js';

/** A group's initial placement, and the factory for the quorums of its later configurations. */
interface InitialMembership {
  readonly first: Placement;
  readonly quorums: GroupQuorums;
}

/**
 * Returns a group's bootstrap placement and quorum factory. `began` is the fingerprint of the group's initial quorums, which is known once
 * its log has switched to other quorums. From then on a program may specify any quorums. If they differ from the initial ones, this node
 * merely lacks the quorums of the earlier configurations.
 */
export const initialMembershipOf = (
  topology: Pick<Topology, 'playing'>,
  quorums: GroupQuorums,
  began: string | undefined,
): InitialMembership => {
  if (began === undefined) return { first: placed(topology, quorums), quorums };
  let why = 'the program names other quorums than the group began with';
  try {
    const first = placed(topology, quorums);
    if (first.quorum.fingerprint === began) return { first, quorums };
  } catch (error) {
    why = errorFrom(error).message;
  }
  return {
    first: placed(topology, (acceptors) => new UnknownQuorums(acceptors, why, began)),
    quorums: (acceptors, rule) => (rule === undefined ? refuse(why) : quorums(acceptors, rule)),
  };
};
