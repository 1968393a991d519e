import type { NodeEvent } from '@synod/core';
import { type EventView, eventPolicyOf } from '@synod/core/internal/text';
import { asyncScheduler, Observable, type SchedulerLike, type Subscription } from 'rxjs';

/** Interval in ms between the summaries that are emitted in place of a recurring node event, such as dropped frames. */
const SUMMARY_INTERVAL_MS = 30_000;
/**
 * Time in ms between a peer's reconnection and the final summary of its throttled events. The wait is needed because the transport reports
 * dropped frames a second late.
 */
const RECONNECT_GRACE_MS = 1_500;

/**
 * The throttling state of an event that keeps recurring. Its first occurrence was emitted, and later ones are only counted for a summary.
 */
interface RecurringEvent {
  readonly event: EventView;
  /** When the recurring event, or a summary of its repeats, was last emitted, in ms on the RxJS scheduler's clock. */
  emittedAt: number;
  /** Number of occurrences since the event or its summary was last emitted. */
  count: number;
  /** True if the peer has reconnected, and the final summary is scheduled. */
  ending: boolean;
  timer?: Subscription;
}

/**
 * An RxJS operator that throttles recurring events, such as the frames that a node drops for as long as a peer is down. It emits the first
 * event, then a summary every 30 s (with `count` and `seconds`), and a last one when the peer is back. Each role reports separately that
 * the node may not vote; that is emitted only once.
 */
export const throttleEvents =
  (scheduler: SchedulerLike = asyncScheduler) =>
  (events$: Observable<NodeEvent>): Observable<NodeEvent> =>
    new Observable((subscriber) => {
      const ongoing = new Map<string, RecurringEvent>();
      const emittedOnce = new Set<string>();

      const emitSummary = (each: RecurringEvent): void => {
        const { event, count, emittedAt } = each;
        if (count === 0) return;
        each.count = 0;
        each.emittedAt = scheduler.now();
        subscriber.next({ ...event, count, seconds: Math.max(1, Math.round((each.emittedAt - emittedAt) / 1000)) });
      };
      const scheduleSummary = (key: string, each: RecurringEvent): void => {
        each.timer = scheduler.schedule(() => {
          if (each.count === 0) ongoing.delete(key);
          else scheduleSummary(key, each);
          emitSummary(each);
        }, SUMMARY_INTERVAL_MS);
      };
      const finish = (key: string, each: RecurringEvent): void => {
        each.timer?.unsubscribe();
        ongoing.delete(key);
        emitSummary(each);
      };
      const connected = (node: unknown): void => {
        for (const [key, each] of ongoing) {
          if (each.event.node !== node || each.ending) continue;
          each.ending = true;
          each.timer?.unsubscribe();
          each.timer = scheduler.schedule(() => finish(key, each), RECONNECT_GRACE_MS);
        }
      };

      const subscription = (events$ as Observable<EventView>).subscribe({
        next: (event) => {
          if (eventPolicyOf(event).throttle === 'once') {
            if (emittedOnce.has(event.event)) return;
            emittedOnce.add(event.event);
          }
          const { plain, times } = countedOf(event);
          const key = keyOf(plain);
          if (key === undefined) {
            if (event.status === 'connected') connected(event.node);
            return subscriber.next(event);
          }
          const existing = ongoing.get(key);
          if (existing !== undefined) {
            existing.count += times;
            return;
          }
          const fresh: RecurringEvent = { event: plain, emittedAt: scheduler.now(), count: 0, ending: false };
          ongoing.set(key, fresh);
          scheduleSummary(key, fresh);
          subscriber.next(plain);
        },
        error: (error) => subscriber.error(error),
        complete: () => {
          for (const [key, each] of ongoing) finish(key, each);
          subscriber.complete();
        },
      });
      return () => {
        subscription.unsubscribe();
        for (const { timer } of ongoing.values()) timer?.unsubscribe();
      };
    });

/** Returns the key by which a recurring event is counted, or undefined for an event that is not throttled. */
const keyOf = ({ event, status, node, reason }: EventView): string | undefined =>
  eventPolicyOf({ event, status }).throttle === 'summarize' ? JSON.stringify([event, status, node, reason]) : undefined;

/**
 * Returns a node event and the number of occurrences that it stands for. The transport merges each second's occurrences into one event,
 * with their number in `count` or `repeated`.
 */
const countedOf = (event: EventView): { readonly plain: EventView; readonly times: number } => {
  if (typeof event.count === 'number') return { plain: event, times: event.count };
  const { repeated, ...plain } = event;
  return repeated === undefined ? { plain: event, times: 1 } : { plain: { ...plain, reason: repeated.reason }, times: repeated.count };
};
