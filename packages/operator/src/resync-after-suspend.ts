import { uptime } from 'node:os';
import { service } from '@synod/core';
import { SUSPENDED_TIME, type SuspendedTime } from '@synod/core/internal';
import { ContainerModule } from 'inversify';
import { asyncScheduler, filter, map, mergeMap, pairwise, type SchedulerLike, type Subscription, timer } from 'rxjs';

/** An idle leader reads no clock, so no event reports a suspend. */
const CHECK_INTERVAL_MS = 500;
/** A suspend up to this time in ms is negligible, because log time soon catches up. */
const TOLERANCE_MS = 2000;
/** Max time in ms for a resynchronization, which needs a disk that may still be waking up. */
const RESYNC_DEADLINE_MS = 60_000;

/** Grows by the time for which Linux is suspended, and ignores the wall clock. The monotonic clocks of other systems include that time. */
const suspendedMsOfMachine = (): number => (process.platform === 'linux' ? uptime() * 1000 - performance.now() : 0);

/**
 * A node part that resynchronizes the log time of a cluster's only member after a suspend of its machine. A wall clock that was set forward
 * stays distrusted. The scheduler's clock must not include the suspend instead, because the holders of locks would not see it.
 */
export const resyncAfterSuspend = (suspendedMs = suspendedMsOfMachine, scheduler: SchedulerLike = asyncScheduler): ContainerModule =>
  new ContainerModule((options) => {
    const suspendedTime: SuspendedTime = { totalMs: suspendedMs, leaders: new Map() };
    options.bind(SUSPENDED_TIME).toConstantValue(suspendedTime);
    return resyncIdleGroups(suspendedTime, scheduler).load(options);
  });

/**
 * Corrects the groups whose leader would do so before its next command. In any other, such as one in a worker thread, a command could
 * precede the step, which would end its lease at once.
 */
const resyncIdleGroups = ({ totalMs, leaders }: SuspendedTime, scheduler: SchedulerLike): ContainerModule =>
  service((node, logger) => {
    const lateGroups$ = timer(0, CHECK_INTERVAL_MS, scheduler).pipe(
      map(() => totalMs()),
      pairwise(),
      filter(([before, now]) => now - before > TOLERANCE_MS),
      mergeMap(() => [...leaders].flatMap(([group, isDue]) => (isDue() ? group : []))),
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
