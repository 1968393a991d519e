export type { CellView } from './cell-view.js';
export { inCircle } from './circle-layout.js';
export type { MembershipStatus, NodeView } from './node-view-builder.js';
export { STAGES, stageOf, type Title, titleOf } from './protocol-adapters.js';
export { type Moment, type RecordedFlight, Recording } from './recording.js';
export { type Act, MAX_NODES, MIN_NODES, nodesOf, type Scenario, scenarioOf } from './scenario.js';
export { ScenarioRunner, type Update } from './scenario-runner.js';
export { clusterOf } from './scenario-topology.js';
export { describeQuorums, describeRefusal, type QuorumRule, quorumKindsOf, quorumsOf } from './selectable-quorums.js';
export { type DisplayUpdates, type FlightView, TraceReader } from './trace-reader.js';

// ── Deprecated.

export * from './deprecated.js';
