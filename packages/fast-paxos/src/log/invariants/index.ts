import type { Topology } from '@synod/core';
import { groupQuorums } from '@synod/core/internal';
import { asSpecified, multiPaxosEvidence } from '@synod/core/internal/simulation';
import { logOptions, placed } from '@synod/core/multi-paxos';
import { type AcceptorEvidence, type Invariant, logInvariants } from '@synod/core/simulation';
import { specifiedWith } from '../../invariants/checked-specification.js';
import { fastQuorumValid } from '../../invariants/fast-quorum-valid.js';
import { FAST_RULES, type FastQuorumSystem, type FastQuorums, fastQuorumsOf } from '../../quorums.js';
import type { FastMessage } from '../messages.js';
import { withFastDefaults } from '../options.js';
import type { FastPaxosSettings } from '../protocol.js';
import { recordedChosen } from './recorded-chosen.js';
import { tallySound } from './tally-sound.js';

/** The group configuration that the invariants of `fastPaxos()` need. */
export interface FastPaxosInvariantsOptions {
  readonly topology: Pick<Topology, 'playing'> & Partial<Pick<Topology, 'nodes' | 'roles'>>;
  /** The settings that were passed to `fastPaxos`. */
  readonly settings?: FastPaxosSettings;
  /** The group's quorum rule. Default: `fastMajority`. */
  readonly quorums?: FastQuorums;
  /** True if the group can be reconfigured. The topology then gives the initial members. */
  readonly changing?: boolean;
}

/**
 * Describes to the invariant checkers how to read promises and votes from the messages and durable state of Fast Paxos acceptors. A vote in
 * any round (step) of a ballot implies a promise of that ballot.
 */
const evidence: AcceptorEvidence = {
  ...multiPaxosEvidence,
  kinds: [...multiPaxosEvidence.kinds, 'fastAccepted'],
  replyIn: (message) => {
    const said = message as FastMessage;
    if (said.kind !== 'fastAccepted') return multiPaxosEvidence.replyIn(message);
    return { ballot: said.at, first: said.first, count: said.entries.length };
  },
};

/**
 * Returns the invariants for every history of one Fast Paxos group (`RULES.md`). Throws `ConfigurationError` (`BAD_OPTION`, `BAD_QUORUMS`).
 */
export const fastPaxosInvariants = ({
  topology,
  settings = {},
  quorums,
  changing = false,
}: FastPaxosInvariantsOptions): readonly Invariant[] => {
  const { fast, ...log } = settings;
  const rule = groupQuorums(fastQuorumsOf, FAST_RULES, quorums);
  const placement = placed(topology, rule);
  const quorum = placement.quorum as FastQuorumSystem;
  const { nodes, roles } = topology;
  const changes = changing && nodes !== undefined && roles !== undefined ? { topology: { nodes, roles }, quorums: rule } : undefined;
  return [
    ...logInvariants(placement, logOptions(log), evidence, changes),
    fastQuorumValid(quorum, changes),
    asSpecified(quorum, evidence, changes, specifiedWith(withFastDefaults(fast ?? {}).steps)),
    tallySound,
    recordedChosen,
  ];
};
