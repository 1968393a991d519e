/** An event for operators, such as a leader change, a catch-up, a drop, or a refusal with its reason. */
export interface NodeEvent {
  readonly event: string;
  readonly group?: string;
  readonly [detail: string]: unknown;
}

/** The receiver of a node's events. */
export interface NodeEventSink {
  emit(event: NodeEvent): void;
  /** Emits an operator event and logs a warning, but only once per distinct `reason`, so that a lasting problem does not flood the log. */
  warnOnce(event: string, reason: string): void;
  /** Like `warnOnce`, for a refused frame. A faulty peer produces endless reasons, so these have a rate limit and a table of their own. */
  warnOfRefusal(reason: string, now: number): void;
}
