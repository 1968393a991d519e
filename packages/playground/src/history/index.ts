export type { CellView } from './cell-view.js';
export { inCircle } from './circle-layout.js';
export type { NodeView, Standing } from './node-view.js';
export { STAGES, stageOf, type Title, titleOf } from './protocol-adapters.js';
export { type Moment, type Recorded, Recording } from './recording.js';
export type {
  /** @deprecated Use `Scenario`. */
  Scenario as Scene,
} from './scenario.js';
export {
  type Act,
  MAX_NODES,
  /** @deprecated Use `MAX_NODES`. */
  MAX_NODES as MOST,
  MIN_NODES,
  /** @deprecated Use `MIN_NODES`. */
  MIN_NODES as FEWEST,
  nodesOf,
  type Scenario,
  scenarioOf,
  /** @deprecated Use `scenarioOf`. */
  scenarioOf as sceneOf,
} from './scenario.js';
export { Play, type Update } from './scenario-runner.js';
export { clusterOf } from './scenario-topology.js';
export {
  describeQuorums,
  /** @deprecated Use `describeQuorums`. */
  describeQuorums as tellQuorums,
  describeRefusal,
  /** @deprecated Use `describeRefusal`. */
  describeRefusal as tellRefusal,
  type QuorumRule,
  quorumKindsOf,
  quorumsOf,
} from './selectable-quorums.js';
export type {
  /** @deprecated Use `DisplayUpdates`. */
  DisplayUpdates as News,
} from './trace-to-display.js';
export { type DisplayUpdates, type FlightView, TraceReader } from './trace-to-display.js';
