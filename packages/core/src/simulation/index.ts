export type {
  Applied,
  Coverage,
  Crash,
  Invariant,
  Observer,
  Operation,
  Outcome,
  Report,
  Restored,
} from '../consensus/simulation-observer-types.js';
export { contentsOf } from './canonical-string.js';
export { always, between, type Delay, mostly } from './delay-distributions.js';
export { appliedTwice } from './determinism-check.js';
export type { DiskLatency } from './disk-operation-types.js';
export {
  allFaults,
  bitRot,
  blackouts,
  bridges,
  chains,
  clientFaults,
  clientRestarts,
  clockDrifts,
  clockJumps,
  constrained,
  crashes,
  delayBursts,
  diskFaults,
  duplicationBursts,
  type Fault,
  type FaultKind,
  failedSyncs,
  flappingLinks,
  fullDisks,
  hungDisks,
  interruptions,
  lossBursts,
  lostWrites,
  lulls,
  misdirectedWrites,
  networkFaults,
  oldCopies,
  oldReplays,
  oneWayCuts,
  partitions,
  pauses,
  processFaults,
  quorumLosses,
  reorderingBursts,
  retryStorms,
  rings,
  shortDeadlines,
  slowDisks,
  wipedDisks,
} from './faults/index.js';
export { Host, type NodeParts } from './host.js';
export type { AcceptorEvidence, Memory, Told } from './invariants/ballots/acceptor-evidence.js';
export { ballotInvariants } from './invariants/ballots/ballot-invariants.js';
export { digestOf } from './invariants/ballots/entry-digests.js';
export { eventCoverage } from './invariants/ballots/event-coverage.js';
export { type ChangingMembers, following, MembershipTracker } from './invariants/ballots/membership-tracker.js';
export { exactlyOnce } from './invariants/exactly-once.js';
export { linearizableList } from './invariants/linearizable-list.js';
export { asSpecified, type Specified } from './invariants/multi-paxos/as-specified.js';
export { logInvariants, multiPaxosCoverage, multiPaxosEvidence, multiPaxosInvariants } from './invariants/multi-paxos/index.js';
export { type RegisterInvariantsOptions, registerCoverage, registerInvariants } from './invariants/register/index.js';
export { evidence as synodEvidence } from './invariants/synod/acceptor-evidence.js';
export { type SynodInvariantsOptions, synodCoverage, synodInvariants } from './invariants/synod/index.js';
export { oneDecision } from './invariants/synod/one-decision.js';
export { validity } from './invariants/synod/validity.js';
export { type CheckOptions, checkLinearizability } from './linearizability/check.js';
export type { HistoryOperation, Invocation } from './linearizability/history-format.js';
export type { Model, Step } from './linearizability/model.js';
export { appendOnlyList, type ListInvocation } from './linearizability/models/append-only-list.js';
export {
  type KeyValueCommand,
  type KeyValueInvocation,
  type KeyValueResult,
  keyValueStore,
} from './linearizability/models/key-value-store.js';
export { type RegisterInvocation, type RegisterResult, register } from './linearizability/models/register.js';
export type { Blocked, LinearizabilityVerdict, Linearization } from './linearizability/verdict.js';
export type { Bandwidth } from './link-queue.js';
export { type ListClient, listWorkload } from './list-workload.js';
export type { Liveness, LivenessReport, LivenessScenario } from './liveness/liveness-types.js';
export type { PlannedFault } from './nemesis.js';
export type { NetworkConditions } from './network-link-types.js';
export { type Overload, type RandomOverloadOptions, randomOverload } from './overload.js';
export type { Cell, FixedQuorums, ProtocolAdapter, Reading, Staged } from './playground-adapters/protocol-adapter.js';
export { PlatformTimerError } from './real-timer-detector.js';
export { type Append, RecordingMachine, type ReplicaRecorder } from './recording-machine.js';
export { RollingUpgradeOperator } from './rolling-upgrade-operator.js';
export { SeededRandom } from './seeded-random.js';
export { type Shrunk, shrink } from './shrink.js';
export { simulate, simulateAsync } from './simulate.js';
export { type Definition, simulateUpgrade, type UpgradeSimulationOptions, type UpgradeSimulationResult } from './simulate-upgrade.js';
export { quickDisk, SimulatedDisk } from './simulated-disk.js';
export { calm, rough } from './simulated-network.js';
export { simulatedThreads } from './simulated-threads.js';
export type { History, HistoryResult, Run, SimulationOptions, Subject, Verdict } from './simulation-types.js';
export type { Flight } from './trace.js';
export { type ChildScheduler, VirtualScheduler } from './virtual-scheduler.js';
export type { Workload } from './workload-interface.js';
export { InvariantViolation, World } from './world.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { type Asking, Clients, type ClientsOptions } from './clients.js';
/** @internal */
export { type Damage, SECTOR_BYTES } from './disk-contents.js';
/** @internal */
export type { DiskFault, DiskOperation, Impairment } from './disk-operation-types.js';
/** @internal */
export { isFormed, isOnRecord, leaderOf } from './faults/index.js';
/** @internal */
export type { HeldFrame } from './held-frame.js';
/** @internal */
export type { NodeFactory, ReplicaState } from './host.js';
/** @internal */
export { BY_NAME, type Owners } from './invariants/ballots/acceptor-identity.js';
/** @internal */
export { AcceptorSets } from './invariants/ballots/acceptor-sets.js';
/** @internal */
export { agreement } from './invariants/ballots/agreement.js';
/** @internal */
export { ballotUnique } from './invariants/ballots/ballot-unique.js';
/** @internal */
export { durableReply } from './invariants/ballots/durable-reply.js';
/** @internal */
export { describeEntry, digestOnce, digestsOf } from './invariants/ballots/entry-digests.js';
/** @internal */
export { learnSound } from './invariants/ballots/learn-sound.js';
/** @internal */
export { oneValuePerBallot } from './invariants/ballots/one-value-per-ballot.js';
/** @internal */
export { oneVote } from './invariants/ballots/one-vote.js';
/** @internal */
export { promiseMonotone } from './invariants/ballots/promise-monotone.js';
/** @internal */
export { quorumValid } from './invariants/ballots/quorum-valid.js';
/** @internal */
export { safeAt } from './invariants/ballots/safe-at.js';
/** @internal */
export { voteGuard } from './invariants/ballots/vote-guard.js';
/** @internal */
export { type Proposal, VoteHistory } from './invariants/ballots/vote-history.js';
/** @internal */
export { boundedQueues } from './invariants/bounded-queues.js';
/** @internal */
export { logTime } from './invariants/log-time-monotone.js';
/** @internal */
export { noLateEffect } from './invariants/no-late-effect.js';
/** @internal */
export { prefixExec } from './invariants/prefix-exec.js';
/** @internal */
export { describeProgress, type ObservedHost } from './invariants/progress-diagnosis.js';
/** @internal */
export { slotAgreement } from './invariants/slot-agreement.js';
/** @internal */
export { HistoryError, historyLines, parseHistory } from './linearizability/history-format.js';
/** @internal */
export { unknownInvocation } from './linearizability/model.js';
/** @internal */
export { Nemesis, type PlanOptions, planFaults } from './nemesis.js';
/** @internal */
export type { HoldPolicy, MessageFilter } from './network-link-types.js';
/** @internal */
export { historyOf } from './operations-to-history.js';
/** @internal */
export { slotsIn, summarizeCommand } from './playground-adapters/entry-summaries.js';
/** @internal */
export { logStage, stagedLog, textLog } from './playground-adapters/log-protocol-adapter.js';
/** @internal */
export { multiPaxosStage } from './playground-adapters/multi-paxos.js';
/** @internal */
export type { OwnStep } from './playground-adapters/protocol-adapter.js';
/** @internal */
export { registerStage } from './playground-adapters/register.js';
/** @internal */
export { synodStage } from './playground-adapters/synod.js';
/** @internal */
export { SimulatedCluster } from './simulated-cluster.js';
/** @internal */
export type { DiskCopy } from './simulated-disk.js';
/** @internal */
export { type Direction, type NetworkCounts, SimulatedNetwork } from './simulated-network.js';
/** @internal */
export { interruptible, observeMessages, simulated, withStateChecker } from './simulated-node-modules.js';
/** @internal */
export { HISTORY_DEFAULTS } from './simulation-types.js';
/** @internal */
export { Trace } from './trace.js';
/** @internal */
export { HistoryTooLong, type WorldOptions } from './world.js';

// ── Deprecated.

export * from './deprecated.js';
