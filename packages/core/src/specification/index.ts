/**
 * Executable specifications of the protocols as the papers state them, in TypeScript. They can be read, model-checked in small models, and
 * used to validate the traces of real roles. This module also runs in a browser.
 */

export { type BoundedModel, type Bounds, type Explored, explore, type Found, randomWalk } from './model-checker.js';
export {
  type Action,
  brokenRule,
  missing,
  type Properties,
  type Rules,
  rulesOf,
  type Specification,
  type StepOf,
  without,
} from './specification.js';
export { fingerprint } from './state-helpers.js';
export { describeStep, TraceValidator } from './trace-validator.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { lateWorkWorld } from './calls/late-work-model.js';
/** @internal */
export { lateWorkSpecification } from './calls/late-work-specification.js';
/** @internal */
export { outcomeWorld } from './calls/outcome-model.js';
/** @internal */
export { outcomeSpecification, type State as OutcomeState, type Steps as OutcomeSteps, type Told } from './calls/outcome-specification.js';
/** @internal */
export { formationWorld } from './enrolment/model.js';
/** @internal */
export { formationSpecification, type State as FormationState, type Steps as FormationSteps } from './enrolment/specification.js';
/** @internal */
export { type LateCommandsWorld, lateCommandsWorld } from './multi-paxos/late-commands-model.js';
/** @internal */
export { lateCommandsSpecification, type Times as LateCommandTimes } from './multi-paxos/late-commands-specification.js';
/** @internal */
export { type LogTimeWorld, logTimeWorld } from './multi-paxos/log-time-model.js';
/** @internal */
export { type LogTimes, logTimeSpecification, MAX_TIME_FAULTS } from './multi-paxos/log-time-specification.js';
/** @internal */
export { type MultiPaxosWorld, multiPaxosWorld } from './multi-paxos/models.js';
/** @internal */
export { ballotsInTurn } from './multi-paxos/sequential-ballots.js';
/** @internal */
export { type SnapshotWorld, snapshotWorld } from './multi-paxos/snapshot-model.js';
/** @internal */
export { type State as SnapshotState, type Steps as SnapshotSteps, snapshotSpecification } from './multi-paxos/snapshot-specification.js';
/** @internal */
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
} from './multi-paxos/specification.js';
/** @internal */
export { type RegisterWorld, registerWorld } from './register/models.js';
/** @internal */
export { registerSpecification } from './register/specification.js';
/** @internal */
export { renameKeys } from './rename-keys.js';
/** @internal */
export { subsetsOf } from './subsets.js';
/** @internal */
export { changingSynodSpecification } from './synod/changing-specification.js';
/** @internal */
export { changingSynodWorld, type SynodWorld, synodWorld } from './synod/models.js';
/** @internal */
export { type Majority, type State as SynodState, type Steps as SynodSteps, synodSpecification } from './synod/specification.js';

// ── Deprecated.

export * from './deprecated.js';
