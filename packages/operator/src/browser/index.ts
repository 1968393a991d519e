/**
 * `@synod/operator/browser`: the parts of the operator that the live page and the playground share with the `synod` command. They import no
 * `node:` module. Applications do not need this entry point.
 */

/** @internal */
export type { ActorReport, DeadLetterReport, TurnReport } from '@synod/durable-actors';
/** @internal */
export { actorTables, messageTable, STALE_REPLICA_WARNING, type TextTable } from '../actor-tables.js';
/** @internal */
export { CliError, EXIT } from '../command/cli-error.js';
/** @internal */
export { type ClusterView, type GroupView, isUp, type NodeView, viewOf } from '../command/cluster/cluster-view.js';
/** @internal */
export type { StatusResult } from '../command/cluster/status-result.js';
/** @internal */
export { findingsOf, hasProblems } from '../command/diagnosis/diagnosis.js';
/** @internal */
export type { Finding } from '../command/diagnosis/finding.js';
/** @internal */
export { bytesText, countText, formatList, msText, spanText } from '../command/format.js';
/** @internal */
export { eventText } from '../event-text.js';
/** @internal */
export { isSyncInflatedByLag } from '../http/inflated-sync-time.js';
/** @internal */
export type { HistoryResponse, HistorySample } from '../http/metrics-history.js';
/** @internal */
export type { PastEvent } from '../http/recent-events.js';
/** @internal */
export type { OperatorStatus } from '../http/status.js';
/** @internal */
export { KIND as TRACE_KIND, type NodeTextEvent, type TraceHeader, VERSION as TRACE_VERSION } from '../recorder/format.js';
