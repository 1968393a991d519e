/**
 * Executable specifications of the protocols as the papers state them, in TypeScript. They can be read, model-checked in small models, and
 * used to validate the traces of real roles. This module also runs in a browser.
 */

export { lateWorkSpecification } from '../consensus/calls/late-work-specification.js';
export { lateWorkWorld } from '../consensus/calls/late-work-world.js';
export {
  outcomeSpecification,
  type State as OutcomeState,
  type Steps as OutcomeSteps,
  type Told,
} from '../consensus/calls/outcome-specification.js';
export { outcomeWorld } from '../consensus/calls/outcome-world.js';
export {
  formationSpecification,
  type State as FormationState,
  type Steps as FormationSteps,
} from '../consensus/enrolment/specification.js';
export { formationWorld } from '../consensus/enrolment/world.js';
export { ballotsInTurn } from '../consensus/multi-paxos/specification/ballots-in-turn.js';
export {
  lateCommandsSpecification,
  type Times as LateCommandTimes,
} from '../consensus/multi-paxos/specification/late-commands-specification.js';
export { type LateCommandsWorld, lateCommandsWorld } from '../consensus/multi-paxos/specification/late-commands-world.js';
export { type LogTimes, logTimeSpecification, MAX_TIME_FAULTS } from '../consensus/multi-paxos/specification/log-time-specification.js';
export { type LogTimeWorld, logTimeWorld } from '../consensus/multi-paxos/specification/log-time-world.js';
export {
  type State as SnapshotState,
  type Steps as SnapshotSteps,
  snapshotSpecification,
} from '../consensus/multi-paxos/specification/snapshot-specification.js';
export { type SnapshotWorld, snapshotWorld } from '../consensus/multi-paxos/specification/snapshot-world.js';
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
} from '../consensus/multi-paxos/specification/specification.js';
export { type MultiPaxosWorld, multiPaxosWorld } from '../consensus/multi-paxos/specification/worlds.js';
export { registerSpecification } from '../consensus/register/specification.js';
export { type RegisterWorld, registerWorld } from '../consensus/register/worlds.js';
export { changingSynodSpecification } from '../consensus/synod/changing-specification.js';
export { type Majority, type State as SynodState, type Steps as SynodSteps, synodSpecification } from '../consensus/synod/specification.js';
export { changingSynodWorld, type SynodWorld, synodWorld } from '../consensus/synod/worlds.js';
export { fingerprint } from './data.js';
export { type Bounds, type Explored, explore, type Found, type World, wander } from './explore.js';
export { describeStep, Follower } from './follow.js';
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
export { subsetsOf } from './subsets.js';
