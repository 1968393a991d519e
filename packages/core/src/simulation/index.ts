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
export { type Asking, Clients, type ClientsOptions } from './clients.js';
export { always, between, type Delay, mostly } from './delay-distributions.js';
export { appliedTwice } from './determinism-check.js';
export { type Damage, SECTOR_BYTES } from './disk-contents.js';
export type { DiskFault, DiskLatency, DiskOperation, Impairment } from './disk-operation-types.js';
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
  isFormed,
  isOnRecord,
  leaderOf,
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
export type { HeldFrame } from './held-frame.js';
export { Host, type NodeFactory, type NodeParts, type ReplicaState } from './host.js';
export type { AcceptorEvidence, Memory, Told } from './invariants/ballots/acceptor-evidence.js';
export { BY_NAME, type Owners } from './invariants/ballots/acceptor-identity.js';
export { AcceptorSets } from './invariants/ballots/acceptor-sets.js';
export { agreement } from './invariants/ballots/agreement.js';
export { ballotInvariants } from './invariants/ballots/ballot-invariants.js';
export { ballotUnique } from './invariants/ballots/ballot-unique.js';
export { durableReply } from './invariants/ballots/durable-reply.js';
export { describeEntry, digestOf, digestOnce, digestsOf } from './invariants/ballots/entry-digests.js';
export { eventCoverage } from './invariants/ballots/event-coverage.js';
export { learnSound } from './invariants/ballots/learn-sound.js';
export { type ChangingMembers, following, MembershipTracker } from './invariants/ballots/membership-tracker.js';
export { oneValuePerBallot } from './invariants/ballots/one-value-per-ballot.js';
export { oneVote } from './invariants/ballots/one-vote.js';
export { promiseMonotone } from './invariants/ballots/promise-monotone.js';
export { quorumValid } from './invariants/ballots/quorum-valid.js';
export { safeAt } from './invariants/ballots/safe-at.js';
export { voteGuard } from './invariants/ballots/vote-guard.js';
export { type Proposal, VoteHistory } from './invariants/ballots/vote-history.js';
export { boundedQueues } from './invariants/bounded-queues.js';
export { exactlyOnce } from './invariants/exactly-once.js';
export { linearizableList } from './invariants/linearizable-list.js';
export { logTime } from './invariants/log-time-monotone.js';
export { asSpecified, type Specified } from './invariants/multi-paxos/as-specified.js';
export { logInvariants, multiPaxosCoverage, multiPaxosEvidence, multiPaxosInvariants } from './invariants/multi-paxos/index.js';
export { noLateEffect } from './invariants/no-late-effect.js';
export { prefixExec } from './invariants/prefix-exec.js';
export { describeProgress, type ObservedHost } from './invariants/progress-diagnosis.js';
export { type RegisterInvariantsOptions, registerCoverage, registerInvariants } from './invariants/register/index.js';
export { slotAgreement } from './invariants/slot-agreement.js';
export { evidence as synodEvidence } from './invariants/synod/acceptor-evidence.js';
export { type SynodInvariantsOptions, synodCoverage, synodInvariants } from './invariants/synod/index.js';
export { oneDecision } from './invariants/synod/one-decision.js';
export { validity } from './invariants/synod/validity.js';
export { type CheckOptions, checkLinearizability } from './linearizability/check.js';
export {
  HistoryError,
  type HistoryOperation,
  historyLines,
  type Invocation,
  parseHistory,
} from './linearizability/history-format.js';
export { type Model, type Step, unknownInvocation } from './linearizability/model.js';
export { appendOnlyList, type ListInvocation } from './linearizability/models/append-only-list.js';
export {
  type KeyValueCommand,
  type KeyValueInvocation,
  type KeyValueResult,
  keyValueStore,
} from './linearizability/models/key-value-store.js';
export { type RegisterInvocation, type RegisterResult, register } from './linearizability/models/register.js';
export type { Blocked, LinearizabilityVerdict, Linearization } from './linearizability/verdict.js';
export { type ListClient, listWorkload } from './list-workload.js';
export { Nemesis, type PlannedFault, type PlanOptions, planFaults } from './nemesis.js';
export type { HoldPolicy, MessageFilter, NetworkConditions } from './network-link-types.js';
export { historyOf } from './operations-to-history.js';
export {
  HISTORY_DEFAULTS,
  type History,
  type HistoryResult,
  type Run,
  type SimulationOptions,
  type Subject,
  type Verdict,
} from './options-and-results.js';
export { slotsIn, summarizeCommand } from './playground-adapters/entry-summaries.js';
export { logStage, stagedLog, textLog } from './playground-adapters/log-protocol-adapter.js';
export { multiPaxosStage } from './playground-adapters/multi-paxos.js';
export type { Cell, FixedQuorums, OwnStep, ProtocolAdapter, Reading, Staged } from './playground-adapters/protocol-adapter.js';
export { registerStage } from './playground-adapters/register.js';
export { synodStage } from './playground-adapters/synod.js';
export { PlatformTimerError } from './real-timer-detector.js';
export { type Append, RecordingMachine, type ReplicaRecorder } from './recording-machine.js';
export { RollingUpgradeOperator } from './rolling-upgrade-operator.js';
export { SeededRandom } from './seeded-random.js';
export { type Shrunk, shrink } from './shrink.js';
export { simulate, simulateAsync } from './simulate.js';
export { type Definition, simulateUpgrade, type UpgradeSimulationOptions, type UpgradeSimulationResult } from './simulate-upgrade.js';
export { SimulatedCluster } from './simulated-cluster.js';
export { type DiskCopy, quickDisk, SimulatedDisk } from './simulated-disk.js';
export { calm, type Direction, type NetworkCounts, rough, SimulatedNetwork } from './simulated-network.js';
export { interruptible, observeMessages, simulated, withStateChecker } from './simulated-node-modules.js';
export { simulatedThreads } from './simulated-threads.js';
export { type Flight, Trace } from './trace.js';
export { type ChildScheduler, VirtualScheduler } from './virtual-scheduler.js';
export type { Workload } from './workload-interface.js';
export { HistoryTooLong, InvariantViolation, World, type WorldOptions } from './world.js';

// ── Deprecated.

export * from './deprecated.js';
