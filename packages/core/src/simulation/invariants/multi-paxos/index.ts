import { type MultiPaxosOptions, type MultiPaxosSettings, withDefaults } from '../../../consensus/multi-paxos/shared/options.js';
import { type Placement, placementOf } from '../../../consensus/multi-paxos/shared/role-placement.js';
import type { Quorums } from '../../../consensus/quorum.js';
import { RULES } from '../../../consensus/quorums/built-in-rules.js';
import { quorumsOf } from '../../../consensus/quorums/quorum-module.js';
import { groupQuorums } from '../../../consensus/quorums/rule-serialization.js';
import type { Invariant } from '../../../consensus/simulation-observer-types.js';
import type { Topology } from '../../../wiring/topology.js';
import type { AcceptorEvidence } from '../ballots/acceptor-evidence.js';
import { ballotInvariants } from '../ballots/ballot-invariants.js';
import type { ChangingMembers } from '../ballots/membership-tracker.js';
import { evidence } from './acceptor-evidence.js';
import { asSpecified } from './as-specified.js';
import { boundedLog } from './bounded-log.js';
import { configByLog } from './config-by-log.js';
import { newestOnRecord } from './data-directory-id-monotone.js';
import { gcSound } from './gc-sound.js';
import { erasCovered } from './joint-phase1-quorums.js';
import { lateCommandsAsSpecified } from './late-commands-as-specified.js';
import { leaseExclusive } from './lease-exclusive.js';
import { logTimeAsSpecified } from './log-time-as-specified.js';
import { newcomersReady } from './newcomers-ready.js';
import { floorKept } from './no-proposal-below-reconfiguration.js';
import { voteListed } from './only-members-vote.js';
import { settledTrue } from './reconfiguration-completes-safely.js';
import { nothingLost } from './reconfiguration-keeps-entries.js';
import { snapshotSound } from './snapshot-sound.js';
import { validity } from './validity.js';
import { windowRespected } from './window-respected.js';

export interface MultiPaxosInvariantsOptions {
  readonly topology: Pick<Topology, 'playing'> & Partial<Pick<Topology, 'nodes' | 'roles'>>;
  /** The settings given to `multiPaxos`. */
  readonly settings?: MultiPaxosSettings;
  /** The quorums given to the group. Default: `majority`. */
  readonly quorums?: Quorums;
  /** True if the group is reconfigured. The topology then lists its initial members. */
  readonly changing?: boolean;
}

/**
 * Returns the invariants that must hold in every history of one Multi-Paxos group. Throws `ConfigurationError` (`BAD_OPTION`,
 * `BAD_QUORUMS`).
 */
export const multiPaxosInvariants = ({
  topology,
  settings = {},
  quorums,
  changing = false,
}: MultiPaxosInvariantsOptions): readonly Invariant[] => {
  const options = withDefaults(settings);
  const placement = placementOf(topology, quorums);
  const { nodes, roles } = topology;
  const isChanging = changing && nodes !== undefined && roles !== undefined;
  const changes = isChanging ? { topology: { nodes, roles }, quorums: groupQuorums(quorumsOf, RULES, quorums) } : undefined;
  const ofMembers = [...logInvariants(placement, options, evidence, changes), asSpecified(placement.quorum, evidence, changes)];
  return [...ofMembers, lateCommandsAsSpecified(options), logTimeAsSpecified(evidence), leaseExclusive];
};

/**
 * Returns the invariants of any protocol that replicates a log. `evidence` extracts promises and votes from its acceptors' messages and
 * stored data. Pass `changes` if the group's membership can change.
 */
export const logInvariants = (
  placement: Placement,
  options: MultiPaxosOptions,
  evidence: AcceptorEvidence,
  changes?: ChangingMembers,
): readonly Invariant[] => [
  ...ballotInvariants(placement.quorum, evidence, changes),
  validity,
  gcSound(placement, changes),
  windowRespected(options.window.slots),
  boundedLog(options),
  snapshotSound(options.sessions.sessions),
  ...(changes === undefined
    ? []
    : [
        ...[configByLog(changes), erasCovered(changes, evidence), voteListed(changes), settledTrue(changes)],
        ...[floorKept, nothingLost(changes), newestOnRecord(changes), newcomersReady(options.tail, changes)],
      ]),
];
