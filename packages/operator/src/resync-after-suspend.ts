import { uptime } from 'node:os';
import { SCHEDULER, service, WALL_CLOCK, type WallClock } from '@synod/core';
import { SUSPENDED_TIME } from '@synod/core/internal';
import { ContainerModule } from 'inversify';
import { distinctUntilChanged, map, type SchedulerLike, Subject, type Subscription, skip, startWith, timer } from 'rxjs';

/** An idle leader reads no clock, so no event reports a suspend. */
const CHECK_INTERVAL_MS = 500;
/** Min jump of the wall clock in ms after which the uptime is read, which takes a system call. */
const MIN_JUMP_MS = 250;

/** Grows by the time for which Linux is suspended, and ignores the wall clock. The monotonic clocks of other systems include that time. */
const suspendedMsOfMachine = (): number => (process.platform === 'linux' ? uptime() * 1000 - performance.now() : 0);

/** A node part that lets log time count the suspends of the machine: the jumps of its wall clock that its uptime confirms. */
export const resyncAfterSuspend = (suspendedMs = suspendedMsOfMachine): ContainerModule =>
  new ContainerModule((options) => {
    let poll: (() => Subscription) | undefined;
    let polling: Subscription | undefined;
    const create = (scheduler: SchedulerLike, wallClock: WallClock) => {
      let last = { offset: wallClock.now() - scheduler.now(), suspended: suspendedMs(), total: 0 };
      const totalMs = (): number => {
        const offset = wallClock.now() - scheduler.now();
        if (Math.abs(offset - last.offset) < MIN_JUMP_MS) return last.total;
        const suspended = suspendedMs();
        const confirmedMs = Math.min(offset - last.offset, suspended - last.suspended);
        last = { offset, suspended, total: last.total + (confirmedMs < MIN_JUMP_MS ? 0 : confirmedMs) };
        return last.total;
      };
      const resumes$ = new Subject<number>();
      const totals$ = timer(0, CHECK_INTERVAL_MS, scheduler).pipe(map(totalMs), startWith(0));
      poll = () => totals$.pipe(distinctUntilChanged(), skip(1)).subscribe(resumes$);
      return { totalMs, resumes$ };
    };
    options.bind(SUSPENDED_TIME).toResolvedValue(create, [SCHEDULER, WALL_CLOCK]).inSingletonScope();
    return service(() => ({ start: async () => void (polling = poll?.()), stop: async () => polling?.unsubscribe() })).load(options);
  });
