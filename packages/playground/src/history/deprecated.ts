/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export type {
  /** @deprecated Use `Scenario`. */
  Scenario as Scene,
} from './scenario.js';
export {
  /** @deprecated Use `MAX_NODES`. */
  MAX_NODES as MOST,
  /** @deprecated Use `MIN_NODES`. */
  MIN_NODES as FEWEST,
  /** @deprecated Use `scenarioOf`. */
  scenarioOf as sceneOf,
} from './scenario.js';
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
