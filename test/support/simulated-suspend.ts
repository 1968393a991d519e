import { SCHEDULER, WALL_CLOCK, type WallClock } from '@synod/core';
import { SUSPENDED_TIME } from '@synod/core/internal';
import { ContainerModule } from 'inversify';
import type { SchedulerLike } from 'rxjs';
import { SuspendDetector } from '../../packages/core/src/node/startup/suspend-detector.js';

/** A part for a node in virtual time, whose machine's uptime exceeds its monotonic clock by `suspendedMs()`. */
export const simulatedSuspend = (suspendedMs: () => number): ContainerModule =>
  new ContainerModule(({ bind }) => {
    const create = (scheduler: SchedulerLike, wallClock: WallClock) =>
      new SuspendDetector(scheduler, wallClock, () => scheduler.now() + suspendedMs());
    bind(SUSPENDED_TIME).toResolvedValue(create, [SCHEDULER, WALL_CLOCK]);
  });
