export type {
  AcceptorEvidence,
  /** @deprecated Use `AcceptorEvidence`. */
  AcceptorEvidence as Testimony,
  Memory,
  Told,
} from '../consensus/invariants/acceptor-evidence.js';
export { AcceptorSets } from '../consensus/invariants/acceptor-sets.js';
export { agreement } from '../consensus/invariants/agreement.js';
export { ballotUnique } from '../consensus/invariants/ballot-unique.js';
export { ballotInvariants } from '../consensus/invariants/ballots.js';
export { type ChangingMembers, following, MembersInLog } from '../consensus/invariants/changing-members.js';
export { durableReply } from '../consensus/invariants/durable-reply.js';
export { describeEntry, digestOf, digestOnce, digestsOf } from '../consensus/invariants/entries.js';
export { eventCoverage } from '../consensus/invariants/event-coverage.js';
export { learnSound } from '../consensus/invariants/learn-sound.js';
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
} from '../consensus/invariants/observer.js';
export { oneValuePerBallot } from '../consensus/invariants/one-value-per-ballot.js';
export { oneVote } from '../consensus/invariants/one-vote.js';
export { BY_NAME, type Owners } from '../consensus/invariants/owners.js';
export { promiseMonotone } from '../consensus/invariants/promise-monotone.js';
export { quorumValid } from '../consensus/invariants/quorum-valid.js';
export { safeAt } from '../consensus/invariants/safe-at.js';
export { voteGuard } from '../consensus/invariants/vote-guard.js';
export { type Proposal, VoteHistory } from '../consensus/invariants/vote-history.js';
export { asSpecified, type Specified } from '../consensus/multi-paxos/invariants/as-specified.js';
export {
  logInvariants,
  multiPaxosCoverage,
  multiPaxosEvidence,
  /** @deprecated Use `multiPaxosEvidence`. */
  multiPaxosEvidence as multiPaxosTestimony,
  multiPaxosInvariants,
} from '../consensus/multi-paxos/invariants/index.js';
export { type RegisterInvariantsOptions, registerCoverage, registerInvariants } from '../consensus/register/invariants/index.js';
export {
  evidence as synodEvidence,
  /** @deprecated Use `synodEvidence`. */
  evidence as synodTestimony,
} from '../consensus/synod/invariants/evidence.js';
export { type SynodInvariantsOptions, synodCoverage, synodInvariants } from '../consensus/synod/invariants/index.js';
export { oneDecision } from '../consensus/synod/invariants/one-decision.js';
export { validity } from '../consensus/synod/invariants/validity.js';
export { appliedTwice } from './applied-twice.js';
export { ChangingPrograms } from './changing-programs.js';
export { type Asking, Clients, type ClientsOptions } from './clients.js';
export { contentsOf } from './contents.js';
export { always, between, type Delay, mostly } from './delay.js';
export { type DiskCopy, quickDisk, SimulatedDisk } from './disk.js';
export { type Damage, SECTOR_BYTES } from './disk-contents.js';
export type { DiskFault, DiskLatency, DiskOperation, Impairment } from './disk-medium.js';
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
export { Host, type NodeFactory, type NodeParts, type ReplicaState } from './host.js';
export { boundedQueues } from './invariants/bounded-queues.js';
export { describeProgress, type Onlooked } from './invariants/eventual-progress.js';
export { exactlyOnce } from './invariants/exactly-once.js';
export { linearizableList } from './invariants/linearizable-list.js';
export { logTime } from './invariants/log-time.js';
export { noLateEffect } from './invariants/no-late-effect.js';
export { prefixExec } from './invariants/prefix-exec.js';
export { slotAgreement } from './invariants/slot-agreement.js';
export { type CheckOptions, checkLinearizability } from './linearizability/check.js';
export {
  HistoryError,
  type HistoryOperation,
  historyLines,
  type Invocation,
  parseHistory,
} from './linearizability/history.js';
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
export {
  type Beyond,
  calm,
  type Direction,
  type HeldFrame,
  type NetworkConditions,
  type NetworkCounts,
  rough,
  SimulatedNetwork,
  type Which,
} from './network.js';
export { historyOf } from './operation-history.js';
export { interruptible, overhear, simulated, watched } from './parts.js';
export { PlatformTimerError } from './platform-timers.js';
export { slotsIn, tellCommand } from './playground-adapters/entries.js';
export { logStage, multiPaxosStage, stagedLog, textLog } from './playground-adapters/log.js';
export { registerStage } from './playground-adapters/register.js';
export type { Cell, FixedQuorums, OwnStep, Reading, Stage, Staged } from './playground-adapters/stage.js';
export { synodStage } from './playground-adapters/synod.js';
export { type Append, RecordingMachine, type ReplicaRecorder } from './recording-machine.js';
export { type Definition, type Rehearsal, type Rehearsed, rehearse } from './rehearse.js';
export { Scene } from './scene.js';
export { SeededRandom } from './seeded-random.js';
export { type Shrunk, shrink } from './shrink.js';
export {
  HISTORY_DEFAULTS,
  type History,
  type HistoryResult,
  type Run,
  type SimulationOptions,
  type Subject,
  simulate,
  type Verdict,
} from './simulate.js';
export { simulatedThreads } from './threads.js';
export { type Flight, Trace } from './trace.js';
export { type ChildScheduler, VirtualScheduler } from './virtual-scheduler.js';
export type { Workload } from './workload.js';
export { HistoryTooLong, InvariantViolation, World, type WorldOptions } from './world.js';
