/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Use `AcceptorEvidence`. */
  AcceptorEvidence as Testimony,
} from './invariants/ballots/acceptor-evidence.js';
export {
  /** @deprecated Use `MembershipTracker`. */
  MembershipTracker as MembersInLog,
} from './invariants/ballots/membership-tracker.js';
export {
  /** @deprecated Use `multiPaxosEvidence`. */
  multiPaxosEvidence as multiPaxosTestimony,
} from './invariants/multi-paxos/index.js';
export type {
  /** @deprecated Use `ObservedHost`. */
  ObservedHost as Onlooked,
} from './invariants/progress-diagnosis.js';
export {
  /** @deprecated Use `synodEvidence`. */
  evidence as synodTestimony,
} from './invariants/synod/acceptor-evidence.js';
export type {
  /** @deprecated Use `HoldPolicy`. */
  HoldPolicy as Beyond,
  /** @deprecated Use `MessageFilter`. */
  MessageFilter as Which,
} from './network-link-types.js';
export {
  /** @deprecated Use `summarizeCommand`. */
  summarizeCommand as tellCommand,
} from './playground-adapters/entry-summaries.js';
export type {
  /** @deprecated Use `ProtocolAdapter`. */
  ProtocolAdapter as Stage,
} from './playground-adapters/protocol-adapter.js';
export {
  /** @deprecated Use `RollingUpgradeOperator`. */
  RollingUpgradeOperator as ChangingPrograms,
} from './rolling-upgrade-operator.js';
export {
  /** @deprecated Use `simulateUpgrade`. */
  simulateUpgrade as rehearse,
  /** @deprecated Use `UpgradeSimulationOptions`. */
  type UpgradeSimulationOptions as Rehearsal,
  /** @deprecated Use `UpgradeSimulationResult`. */
  type UpgradeSimulationResult as Rehearsed,
} from './simulate-upgrade.js';
export {
  /** @deprecated Use `SimulatedCluster`. */
  SimulatedCluster as Scene,
} from './simulated-cluster.js';
export {
  /** @deprecated Use `observeMessages`. */
  observeMessages as overhear,
  /** @deprecated Use `withStateChecker`. */
  withStateChecker as watched,
} from './simulated-node-modules.js';
