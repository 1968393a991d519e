/** Parts of the simulator that only Synod's own packages use. */

export { contentsOf } from '../simulation/canonical-string.js';
export { between } from '../simulation/delay-distributions.js';
export type { HeldFrame } from '../simulation/held-frame.js';
export { agreement } from '../simulation/invariants/ballots/agreement.js';
export { digestOf } from '../simulation/invariants/ballots/entry-digests.js';
export { oneValuePerBallot } from '../simulation/invariants/ballots/one-value-per-ballot.js';
export { oneVote } from '../simulation/invariants/ballots/one-vote.js';
export { promiseMonotone } from '../simulation/invariants/ballots/promise-monotone.js';
export { safeAt } from '../simulation/invariants/ballots/safe-at.js';
export { voteGuard } from '../simulation/invariants/ballots/vote-guard.js';
export { evidence as multiPaxosEvidence } from '../simulation/invariants/multi-paxos/acceptor-evidence.js';
export { asSpecified, type Specified } from '../simulation/invariants/multi-paxos/as-specified.js';
export { evidence as synodEvidence } from '../simulation/invariants/synod/acceptor-evidence.js';
export { oneDecision } from '../simulation/invariants/synod/one-decision.js';
export { validity } from '../simulation/invariants/synod/validity.js';
export { slotsIn, summarizeCommand } from '../simulation/playground-adapters/entry-summaries.js';
export { logStage, stagedLog } from '../simulation/playground-adapters/log-protocol-adapter.js';
export { multiPaxosStage } from '../simulation/playground-adapters/multi-paxos.js';
export type { Cell, FixedQuorums, OwnStep, ProtocolAdapter, Reading, Staged } from '../simulation/playground-adapters/protocol-adapter.js';
export { registerStage } from '../simulation/playground-adapters/register.js';
export { synodStage } from '../simulation/playground-adapters/synod.js';
export { SimulatedNetwork } from '../simulation/simulated-network.js';
export { observeMessages } from '../simulation/simulated-node-modules.js';
export { InvariantViolation } from '../simulation/world.js';
export { type MultiPaxosWorld, multiPaxosWorld } from '../specification/multi-paxos/models.js';
export { ballotsInTurn } from '../specification/multi-paxos/sequential-ballots.js';
export {
  type Electorate,
  isProposed,
  type Leader,
  leaderOf,
  multiPaxosSpecification,
  type Proposal,
  proposalsOf,
  put,
  type State as MultiPaxosState,
  type Steps as MultiPaxosSteps,
  type Value,
} from '../specification/multi-paxos/specification.js';
export { renameKeys } from '../specification/rename-keys.js';
export { subsetsOf } from '../specification/subsets.js';
export { synodWorld } from '../specification/synod/models.js';
export { type State as SynodState, type Steps as SynodSteps, synodSpecification } from '../specification/synod/specification.js';
