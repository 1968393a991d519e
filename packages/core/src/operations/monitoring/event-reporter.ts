import { type Observable, Subject } from 'rxjs';
import type { Logger } from '../../actor/logger.js';
import type { NodeEvent, NodeEventSink, PlainWarningName } from '../../api/node-event.js';
import {
  type BuiltInEvent,
  type BuiltInEventName,
  type EventView,
  eventPolicyOf,
  type LoggedEventKind,
  logEvent,
} from '../../status/events.js';
import type { Verdict } from '../../status/verdict.js';

/**
 * Max number of distinct reasons that a node reports among its once-only warnings. Further ones are not reported, but metrics still count
 * every occurrence.
 */
const MAX_REPORTED_REASONS = 100;
/** Time in ms for which a group must be unavailable before that is reported. Elections take less. */
const OUTAGE_REPORT_DELAY_MS = 3_000;
/** Time in ms between the first and the second report of an outage. Each later interval doubles, up to `MAX_REPORT_INTERVAL_MS`. */
const INITIAL_REPORT_INTERVAL_MS = 30_000;
const MAX_REPORT_INTERVAL_MS = 600_000;
/** Max number of log lines about unavailable groups that one periodic health check writes. */
const MAX_LINES_PER_CHECK = 5;
/** Max number of refused frames that are reported per `REFUSAL_WINDOW_MS`. The counters include the others. */
const MAX_REFUSALS_PER_WINDOW = 10;
const REFUSAL_WINDOW_MS = 60_000;

interface Outage {
  readonly since: number;
  reason: string;
  isReported: boolean;
  /** Time at which the next report of this outage is due. */
  next: number;
  pause: number;
}

/** Reports to a node's operator: emits events for programs, and writes rate-limited log lines for people. */
export class EventReporter implements NodeEventSink {
  readonly #events$ = new Subject<NodeEvent>();
  readonly #reportedReasons = new Set<string>();
  readonly #reportedRefusals = new Set<string>();
  #refusalWindow = { end: Number.NEGATIVE_INFINITY, count: 0 };
  readonly #outages = new Map<string, Outage>();
  readonly #lines: [LoggedEventKind, string][] = [];
  /** Earliest time for the next log line about an unresponsive leader. */
  #nextWarningAt = Number.NEGATIVE_INFINITY;

  readonly events$: Observable<NodeEvent> = this.#events$;

  constructor(private readonly logger: Logger) {}

  emit(event: BuiltInEvent): void {
    this.#events$.next(event);
  }

  /** Emits an event that needs an operator's attention, and logs it as a warning. */
  warn(event: BuiltInEvent<BuiltInEventName & LoggedEventKind> & { readonly reason: string }): void {
    this.#events$.next(event);
    logEvent(this.logger, event.event, event.reason);
  }

  warnOnce(event: PlainWarningName, reason: string): void {
    if (!this.#isNew(reason)) return;
    this.emit({ event, reason });
    logEvent(this.logger, event, `${event}: ${reason}`);
  }

  warnOfRefusal(reason: string, now: number): void {
    if (this.#reportedRefusals.has(reason)) return;
    if (now >= this.#refusalWindow.end) this.#refusalWindow = { end: now + REFUSAL_WINDOW_MS, count: 0 };
    if (++this.#refusalWindow.count > MAX_REFUSALS_PER_WINDOW) return;
    if (this.#reportedRefusals.size >= MAX_REPORTED_REASONS) this.#reportedRefusals.clear();
    this.#reportedRefusals.add(reason);
    this.emit({ event: 'frame refused', reason });
    logEvent(this.logger, 'frame refused', `frame refused: ${reason}`);
  }

  /** Emits a role's event. If many roles and groups report the same problem at once, it is logged only once. */
  emitRoleNotice(event: NodeEvent, now: number): void {
    this.#events$.next(event);
    const { reason } = event as EventView;
    const { logLimit } = eventPolicyOf(event);
    if (logLimit === undefined || typeof reason !== 'string') return;
    if (logLimit === 'once per reason' ? !this.#isNew(reason) : now < this.#nextWarningAt) return;
    if (logLimit === 'at intervals') this.#nextWarningAt = now + INITIAL_REPORT_INTERVAL_MS;
    logEvent(this.logger, event.event as LoggedEventKind, reason);
  }

  #isNew(reason: string): boolean {
    if (this.#reportedReasons.size >= MAX_REPORTED_REASONS || this.#reportedReasons.has(reason)) return false;
    this.#reportedReasons.add(reason);
    return true;
  }

  /**
   * Tracks a group's verdict; called periodically for each group. An outage is reported after a few seconds, again when its reason changes,
   * at growing intervals while it lasts, and when it ends.
   */
  trackVerdict(group: string, { reads, cause, reason }: Verdict, now: number): void {
    const outage = this.#outages.get(group);
    if (reason === undefined) {
      this.#outages.delete(group);
      if (outage?.isReported) this.#reportOutage({ event: 'available', group, seconds: secondsOf(now - outage.since) });
    } else if (outage === undefined) {
      this.#outages.set(group, {
        since: now,
        reason,
        isReported: false,
        next: now + OUTAGE_REPORT_DELAY_MS,
        pause: INITIAL_REPORT_INTERVAL_MS,
      });
    } else {
      if (outage.isReported && outage.reason !== reason) outage.next = Math.min(outage.next, now + OUTAGE_REPORT_DELAY_MS);
      outage.reason = reason;
      if (now < outage.next) return;
      outage.isReported = true;
      outage.next = now + outage.pause;
      outage.pause = Math.min(2 * outage.pause, MAX_REPORT_INTERVAL_MS);
      const details = { group, cause, reason, seconds: secondsOf(now - outage.since) };
      this.#reportOutage(reads ? { event: 'read-only', ...details } : { event: 'unavailable', ...details });
    }
  }

  /** Flushes the log lines after a round of `trackVerdict` calls. Of many simultaneous outages, it logs a few and the number of the rest. */
  flushLog(): void {
    const lines = this.#lines.splice(0);
    for (const line of lines.slice(0, MAX_LINES_PER_CHECK)) logEvent(this.logger, ...line);
    if (lines.length > MAX_LINES_PER_CHECK)
      logEvent(this.logger, 'unavailable', `the same applies to ${lines.length - MAX_LINES_PER_CHECK} other groups`);
  }

  end(): void {
    this.#events$.complete();
  }

  #reportOutage(event: BuiltInEvent<'available' | 'read-only' | 'unavailable'>): void {
    const { group, seconds } = event;
    this.#events$.next(event);
    this.#lines.push([
      event.event,
      event.event === 'available'
        ? `group ${group} is available again after ${seconds} s`
        : `group ${group} has been ${event.event} for ${seconds} s: ${event.reason}`,
    ]);
  }
}

const secondsOf = (ms: number): number => Math.round(ms / 1000);
