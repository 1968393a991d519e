export { METRICS, type Metric } from './metrics/catalogue.js';
export { openTelemetry } from './metrics/open-telemetry.js';
export { openTelemetryTracing } from './open-telemetry-tracing.js';
export { type OperatorOptions, operator } from './operator.js';
export { whyNotReady } from './readiness.js';
export { type RecorderOptions, recorder } from './recorder/flight-recorder.js';
export type { OperatorStatus } from './status/status.js';
export { systemdWatchdog } from './systemd-watchdog.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { changeDone, type MemberChange, mayLose, noMembers } from './membership-change-text.js';
/** @internal */
export { resyncAfterSuspend } from './resync-after-suspend.js';
/** @internal */
export { type Environment, secretIn } from './secrets.js';
/** @internal */
export { eventText } from './text/event-text.js';
/** @internal */
export { votersOf } from './voters-after-change.js';
