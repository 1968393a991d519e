import type { BuiltInEvent, BuiltInEventName, LoggedEventKind } from '../status/events.js';

/** An event for operators, such as a leader change, a catch-up, a drop, or a refusal with its reason. `ofEvent` types its fields. */
export interface NodeEvent {
  readonly event: string;
  readonly group?: string;
  readonly [detail: string]: unknown;
}

/** The logged events that need no other field than `reason`. */
export type PlainWarningName = {
  [Name in BuiltInEventName]: { event: Name; reason: string } extends BuiltInEvent<Name> ? Name : never;
}[BuiltInEventName & LoggedEventKind];

/** The receiver of a node's events. */
export interface NodeEventSink {
  emit(event: BuiltInEvent): void;
  /** Emits an operator event and logs a warning, but only once per distinct `reason`, so that a lasting problem does not flood the log. */
  warnOnce(event: PlainWarningName, reason: string): void;
  /** Like `warnOnce`, for a refused frame. A faulty peer produces endless reasons, so these have a rate limit and a table of their own. */
  warnOfRefusal(reason: string, now: number): void;
}
