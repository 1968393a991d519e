/** Exports that only Synod's own packages use. */

export type { CallTracer } from '../context/call-tracer.js';
export { exportActors } from '../inspection/export-actors.js';
export type {
  ActorAddress,
  ActorReport,
  DeadLetterReport,
  HistoryReport,
  KeyReport,
  MessageList,
  MessageReport,
  OverviewReport,
  TurnReport,
} from '../inspection/reports.js';
export type { DurableActorsStatus } from '../runtime/actor-runtime.js';
export { ActorsAdmin } from '../runtime/actors-admin.js';
