/**
 * `@synod/operator/browser`: the parts of the operator that the live page and the playground share with the `synod` command. They import no
 * `node:` module. Applications do not need this entry point.
 */

/** @internal */
export type { ActorReport, DeadLetterReport, DurableActorsStatus, TurnReport } from '@synod/durable-actors';
/** @internal */
export { findingsOf, hasProblems } from '../diagnosis/diagnosis.js';
/** @internal */
export type { Finding } from '../diagnosis/finding.js';
/** @internal */
export { KIND as TRACE_KIND, type NodeTextEvent, type TraceHeader, VERSION as TRACE_VERSION } from '../recorder/format.js';
/** @internal */
export { isSyncInflatedByLag } from '../status/inflated-sync-time.js';
/** @internal */
export type { HistoryResponse, HistorySample } from '../status/metrics-history.js';
/** @internal */
export type { PastEvent } from '../status/recent-events.js';
/** @internal */
export type { ClosedOperatorStatus, OperatorStatus } from '../status/status.js';
/** @internal */
export { actorTables, messageTable, STALE_REPLICA_WARNING, type TextTable } from '../text/actor-tables.js';
/** @internal */
export { eventText } from '../text/event-text.js';
/** @internal */
export { bytesText, countText, formatList, msText, spanText } from '../text/format.js';
/** @internal */
export { READ_TOKEN_PREFIX } from '../text/read-token.js';
/** @internal */
export { CliError, EXIT } from '../view/cli-error.js';
/** @internal */
export { type ClusterView, type GroupView, isUp, type NodeView, viewOf } from '../view/cluster-view.js';
/** @internal */
export type { StatusResult } from '../view/status-result.js';
