import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { Invariant } from '../../../consensus/simulation-observer-types.js';
import type { AcceptorEvidence } from './acceptor-evidence.js';
import { agreement } from './agreement.js';
import { ballotUnique } from './ballot-unique.js';
import { durableReply } from './durable-reply.js';
import { learnSound } from './learn-sound.js';
import type { ChangingMembers } from './membership-tracker.js';
import { oneValuePerBallot } from './one-value-per-ballot.js';
import { oneVote } from './one-vote.js';
import { promiseMonotone } from './promise-monotone.js';
import { quorumValid } from './quorum-valid.js';
import { safeAt } from './safe-at.js';
import { voteGuard } from './vote-guard.js';

/**
 * Returns the safety invariants of any protocol that chooses values slot by slot with ballots and votes. Pass `changes` if the log can
 * reconfigure the acceptors, which are initially the members of `quorum`.
 */
export const ballotInvariants = (quorum: QuorumSystem, evidence: AcceptorEvidence, changes?: ChangingMembers): readonly Invariant[] => [
  quorumValid(quorum, changes),
  ballotUnique,
  promiseMonotone(evidence, changes),
  voteGuard(evidence, changes),
  oneVote(quorum, evidence, changes),
  oneValuePerBallot(quorum, changes),
  safeAt(quorum, evidence, changes),
  agreement(quorum, evidence, changes),
  learnSound(quorum, evidence, changes),
  durableReply(quorum, evidence, changes),
];
