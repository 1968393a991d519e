/** Exports for Synod's own web pages. They import no Node.js module. */

export type { ActorReport, DeadLetterReport, DurableActorsStatus, TurnReport } from '@synod/durable-actors/internal';
export { findingsOf, hasProblems } from '../diagnosis/diagnosis.js';
export type { Finding } from '../diagnosis/finding.js';
export { uncheckedNodes } from '../diagnosis/unchecked-nodes.js';
export { KIND as TRACE_KIND, type NodeTextEvent, type TraceHeader, VERSION as TRACE_VERSION } from '../recorder/format.js';
export { isSyncInflatedByLag } from '../status/inflated-sync-time.js';
export type { HistoryResponse, HistorySample } from '../status/metrics-history.js';
export type { PastEvent } from '../status/recent-events.js';
export type { ClosedOperatorStatus } from '../status/status.js';
export { actorTables, messageTable, STALE_REPLICA_WARNING, type TextTable } from '../text/actor-tables.js';
export { eventText } from '../text/event-text.js';
export { bytesText, CAUSE_LABELS, countText, formatList, groupsText, msText, spanText } from '../text/format.js';
export { READ_TOKEN_PREFIX } from '../text/read-token.js';
export { CliError, EXIT } from '../view/cli-error.js';
export {
  type ClusterView,
  clientsRefusedBy,
  type GroupView,
  hasMember,
  isHanging,
  isUp,
  lagText,
  type NodeView,
  viewOf,
} from '../view/cluster-view.js';
export { groupByValue } from '../view/group-by-value.js';
export { readinessOf } from '../view/node-readiness.js';
export type { StatusResult } from '../view/status-result.js';
