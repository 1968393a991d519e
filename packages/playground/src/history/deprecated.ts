/** The former names of exports. They keep released programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Use `MembershipStatus`. */
  MembershipStatus as Standing,
} from './node-view-builder.js';
export type {
  /** @deprecated Use `RecordedFlight`. */
  RecordedFlight as Recorded,
} from './recording.js';
export {
  /** @deprecated Use `MAX_NODES`. */
  MAX_NODES as MOST,
  /** @deprecated Use `MIN_NODES`. */
  MIN_NODES as FEWEST,
  /** @deprecated Use `Scenario`. */
  type Scenario as Scene,
  /** @deprecated Use `scenarioOf`. */
  scenarioOf as sceneOf,
} from './scenario.js';
export {
  /** @deprecated Use `ScenarioRunner`. */
  ScenarioRunner as Play,
} from './scenario-runner.js';
export {
  /** @deprecated Use `describeQuorums`. */
  describeQuorums as tellQuorums,
  /** @deprecated Use `describeRefusal`. */
  describeRefusal as tellRefusal,
} from './selectable-quorums.js';
export type {
  /** @deprecated Use `DisplayUpdates`. */
  DisplayUpdates as News,
} from './trace-reader.js';
