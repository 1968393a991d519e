import { uptime } from 'node:os';
import { type ClosedGroups, type Node, SUSPENDED_TIME, service } from '@synod/core';
import { ContainerModule } from 'inversify';
import {
  asyncScheduler,
  distinct,
  filter,
  map,
  mergeMap,
  pairwise,
  type SchedulerLike,
  type Subscription,
  switchMap,
  take,
  timer,
} from 'rxjs';

/** An idle leader reads no clock, so no event reports a suspend. */
const CHECK_INTERVAL_MS = 500;
/** Number of times that the groups are inspected after a suspend. The status of a group in a worker thread arrives late. */
const INSPECTIONS = 10;
/** A suspend or a lag up to this time in ms is negligible, because log time soon catches up. */
const TOLERANCE_MS = 2000;
/** Max time in ms for a resynchronization, which needs a disk that may still be waking up. */
const RESYNC_DEADLINE_MS = 60_000;

/** Grows by the time for which Linux is suspended, and ignores the wall clock. The monotonic clocks of other systems include that time. */
const suspendedMsOfMachine = (): number => (process.platform === 'linux' ? uptime() * 1000 - performance.now() : 0);

/** Returns the groups of a cluster's only member whose lag is that of a suspend of `pauseMs`. */
const groupsToResync = (node: Node, pauseMs: number): readonly string[] => {
  const { state, groups } = node.status();
  if (state !== 'running' || node.members.list().length !== 1) return [];
  return Object.entries(groups as ClosedGroups).flatMap(([group, status]) => {
    const lagMs = -(status?.logTimeAhead ?? 0);
    // A smaller lag has another cause, because the leader may have corrected this suspend already.
    return lagMs > TOLERANCE_MS && Math.abs(lagMs - pauseMs) <= TOLERANCE_MS ? group : [];
  });
};

/**
 * A node part that resynchronizes the log time of a cluster's only member after a suspend of its machine. A wall clock that was set forward
 * stays distrusted. The scheduler's clock must not include the suspend instead, because the holders of locks would not see it.
 */
export const resyncAfterSuspend = (suspendedMs = suspendedMsOfMachine, scheduler: SchedulerLike = asyncScheduler): ContainerModule =>
  new ContainerModule((options) => {
    options.bind(SUSPENDED_TIME).toConstantValue(suspendedMs);
    return resyncIdleGroups(suspendedMs, scheduler).load(options);
  });

/** A leader that receives a command corrects log time itself, before it timestamps that command. This service covers the others. */
const resyncIdleGroups = (suspendedMs: () => number, scheduler: SchedulerLike): ContainerModule =>
  service((node, logger) => {
    const checks$ = timer(0, CHECK_INTERVAL_MS, scheduler);
    const lateGroups$ = checks$.pipe(
      map(() => suspendedMs()),
      pairwise(),
      map(([before, now]) => now - before),
      filter((pauseMs) => pauseMs > TOLERANCE_MS),
      switchMap((pauseMs) =>
        checks$.pipe(
          take(INSPECTIONS),
          mergeMap(() => groupsToResync(node, pauseMs)),
          distinct(),
        ),
      ),
    );
    const resync = (group: string): void =>
      void node.resyncLogTime({ groups: [group], deadline: RESYNC_DEADLINE_MS }).then(
        () => logger.info('has resynchronized log time, because the machine was suspended', { group }),
        (error: Error) => logger.warn(`cannot resynchronize log time after the machine was suspended: ${error.message}`, { group }),
      );
    let subscription: Subscription | undefined;
    return {
      start: async () => {
        subscription = lateGroups$.subscribe(resync);
      },
      stop: async () => subscription?.unsubscribe(),
    };
  });
