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
export { compareLatency } from './compare-latency.js';
export { always, between, type Delay } from './delay-distributions.js';
export { appliedTwice } from './determinism-check.js';
export type { DiskLatency } from './disk-operation-types.js';
export {
  allFaults,
  clientFaults,
  crashes,
  diskFaults,
  type Fault,
  type FaultKind,
  networkFaults,
  partitions,
  processFaults,
} from './faults/index.js';
export { Host, type NodeParts } from './host.js';
export type { AcceptorEvidence, AcceptorReply, Memory } from './invariants/ballots/acceptor-evidence.js';
export { ballotInvariants } from './invariants/ballots/ballot-invariants.js';
export { eventCoverage } from './invariants/ballots/event-coverage.js';
export { type ChangingMembers, following, MembershipTracker } from './invariants/ballots/membership-tracker.js';
export { exactlyOnce } from './invariants/exactly-once.js';
export { linearizableList } from './invariants/linearizable-list.js';
export { logInvariants, multiPaxosInvariants } from './invariants/multi-paxos/index.js';
export type { Caller, Latency, LatencyComparison, LatencyResult } from './latency-types.js';
export type { CheckOptions } from './linearizability/check.js';
export type { Invocation } from './linearizability/history-format.js';
export type { Model, Step } from './linearizability/model.js';
export { appendOnlyList, type ListInvocation } from './linearizability/models/append-only-list.js';
export {
  type KeyValueCommand,
  type KeyValueInvocation,
  type KeyValueResult,
  keyValueStore,
} from './linearizability/models/key-value-store.js';
export { type RegisterInvocation, type RegisterResult, register } from './linearizability/models/register.js';
export type { Bandwidth } from './link-queue.js';
export { type ListClient, listWorkload } from './list-workload.js';
export type { Liveness, LivenessReport, LivenessScenario } from './liveness/liveness-types.js';
export type { PlannedFault } from './nemesis.js';
export type { NetworkConditions } from './network-link-types.js';
export { type Overload, type RandomOverloadOptions, randomOverload } from './overload.js';
export { type Append, RecordingMachine, type ReplicaRecorder } from './recording-machine.js';
export { RollingUpgradeOperator } from './rolling-upgrade-operator.js';
export { SeededRandom } from './seeded-random.js';
export { type Shrunk, shrink } from './shrink.js';
export { simulate, simulateAsync } from './simulate.js';
export { type Definition, simulateUpgrade, type UpgradeSimulationOptions, type UpgradeSimulationResult } from './simulate-upgrade.js';
export { quickDisk, SimulatedDisk } from './simulated-disk.js';
export { calm, rough, SimulatedNetwork } from './simulated-network.js';
export { simulated } from './simulated-node-modules.js';
export type { History, HistoryResult, Run, SimulationOptions, Subject, Verdict } from './simulation-types.js';
export { type Flight, Trace } from './trace.js';
export { type ChildScheduler, VirtualScheduler } from './virtual-scheduler.js';
export type { Workload } from './workload-interface.js';
export { World } from './world.js';
