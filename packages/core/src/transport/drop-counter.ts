import { asyncScheduler, type SchedulerLike, type Subscription } from 'rxjs';
import type { ConnectionDiagnosis } from '../status/diagnosis-codes.js';
import { type DropReason, droppedStatus, dropText } from './drop-reasons.js';
import type { TransportStatus } from './transport.js';

/** Min interval in ms between two reports. */
const REPORT_INTERVAL_MS = 1_000;

/** For transports: counts dropped frames, and reports them at most once a second per node and reason. */
export class DropCounter {
  readonly #dropped = new Map<string, Map<string, { readonly reason: DropReason; readonly count: number }>>();
  readonly #refused = new Map<string, { readonly count: number; readonly diagnosis: ConnectionDiagnosis | undefined }>();
  readonly #report: (status: TransportStatus) => void;
  readonly #scheduler: SchedulerLike;
  #timer: Subscription | undefined;
  #closed = false;

  constructor(report: (status: TransportStatus) => void, scheduler: SchedulerLike = asyncScheduler) {
    this.#report = report;
    this.#scheduler = scheduler;
  }

  /** Counts frames for `node` that were dropped. */
  dropped(node: string, reason: DropReason, count = 1): void {
    const reasons = this.#dropped.getOrInsertComputed(node, () => new Map());
    const text = dropText(reason);
    reasons.set(text, { reason, count: (reasons.get(text)?.count ?? 0) + count });
    this.#scheduleFlush();
  }

  /** Counts incoming data that was not a valid frame. */
  refused(reason: string, diagnosis?: ConnectionDiagnosis): void {
    this.#refused.set(reason, { count: (this.#refused.get(reason)?.count ?? 0) + 1, diagnosis });
    this.#scheduleFlush();
  }

  /** Discards the unreported counts for `node`. */
  forget(node: string): void {
    this.#dropped.delete(node);
  }

  /** Reports the pending counts and stops further periodic reports. */
  close(): void {
    this.#flush();
    this.#closed = true;
  }

  #scheduleFlush(): void {
    if (!this.#closed) this.#timer ??= this.#scheduler.schedule(() => this.#flush(), REPORT_INTERVAL_MS);
  }

  #flush(): void {
    this.#timer?.unsubscribe();
    this.#timer = undefined;
    const dropped = [...this.#dropped];
    const refused = [...this.#refused];
    this.#dropped.clear();
    this.#refused.clear();
    for (const [node, reasons] of dropped)
      for (const { reason, count } of reasons.values()) this.#report(droppedStatus(node, reason, count));
    for (const [reason, { count, diagnosis }] of refused)
      this.#report({
        status: 'refused',
        reason,
        ...(diagnosis && { diagnosis }),
        ...(count > 1 && { reason: `${reason} (${count} times)`, repeated: { reason, count } }),
      });
  }
}
