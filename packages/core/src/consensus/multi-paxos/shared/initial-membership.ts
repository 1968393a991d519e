import { errorFrom } from '../../../errors.js';
import type { Topology } from '../../../wiring/topology.js';
import type { GroupQuorums } from '../../quorums/rule-serialization.js';
import { UnknownQuorumSystem } from '../../quorums/unknown-quorum-system.js';
import { refuse } from '../../quorums/validation-helpers.js';
import { type Placement, placed } from './role-placement.js';

/** A group's assignment of roles to nodes at bootstrap, and the factory for the quorums of its later configurations. */
interface InitialMembership {
  readonly first: Placement;
  readonly quorums: GroupQuorums;
}

/**
 * Returns a group's assignment of roles at bootstrap, and its quorum factory.
 *
 * `initialFingerprint` identifies the quorums that the group started with, and is given once a membership change has switched to others.
 * From then on the program may specify any quorums. If they differ from the initial ones, that is no error: this node merely treats the
 * quorums of the earlier configurations as unknown.
 */
export const initialMembershipOf = (
  topology: Pick<Topology, 'playing'>,
  quorums: GroupQuorums,
  initialFingerprint: string | undefined,
): InitialMembership => {
  if (initialFingerprint === undefined) return { first: placed(topology, quorums), quorums };
  let reason = 'the quorums in the program differ from the initial quorums of the group';
  try {
    const first = placed(topology, quorums);
    if (first.quorum.fingerprint === initialFingerprint) return { first, quorums };
  } catch (error) {
    reason = errorFrom(error).message;
  }
  return {
    first: placed(topology, (acceptors) => new UnknownQuorumSystem(acceptors, reason, initialFingerprint)),
    quorums: (acceptors, rule) => (rule === undefined ? refuse(reason) : quorums(acceptors, rule)),
  };
};
