export { METRICS, type Metric } from './metrics/catalogue.js';
export { openTelemetry } from './metrics/open-telemetry.js';
export { openTelemetryTracing } from './open-telemetry-tracing.js';
export { type OperatorOptions, operator } from './operator.js';
export { whyNotReady } from './readiness.js';
export { type RecorderOptions, recorder } from './recorder/flight-recorder.js';
export { systemdWatchdog } from './systemd-watchdog.js';
