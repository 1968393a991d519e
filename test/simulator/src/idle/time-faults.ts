import { SUSPENDED_TIME } from '@synod/core/internal';
import type { Fault } from '@synod/core/simulation';
import { ContainerModule } from 'inversify';
import { Subject } from 'rxjs';

export const SUSPEND = 'suspend';
export const FREEZE = 'freeze';
/** Max length of a freeze in ms. */
export const MAX_FREEZE_MS = 20_000;
const MAX_SUSPEND_MS = 7_200_000;
/** Max time in ms until an idle node notices a suspend. */
const DETECTION_MS = 500;

/** All machines are suspended together, which their monotonic clocks do not count. Create one for each history. */
export const suspends = (): Fault => {
  let totalMs = 0;
  const resumes$ = new Subject<void>();
  return {
    name: SUSPEND,
    kind: 'process',
    parts: () => [new ContainerModule(({ bind }) => void bind(SUSPENDED_TIME).toConstantValue({ totalMs: () => totalMs, resumes$ }))],
    begin: (world, random) => {
      totalMs += random.between(300, random.pick([5000, MAX_SUSPEND_MS]));
      for (const host of world.hosts.values()) host.suspendedMs = totalMs;
      world.scheduler.schedule(() => resumes$.next(), random.below(DETECTION_MS));
      return () => {};
    },
  };
};

/** Some nodes stop for seconds, while their clocks run and their messages wait. The leader often crashes before they resume. */
export const freezes = (leader: () => string | undefined): Fault => ({
  name: FREEZE,
  kind: 'process',
  begin: (world, random) => {
    const [leading, ms] = [leader(), random.between(2000, MAX_FREEZE_MS)];
    for (const node of world.up) if (random.chance(node === leading ? 200 : 600)) world.pause(node, ms);
    if (leading !== undefined && random.chance(700)) {
      world.scheduler.schedule(() => world.crash(leading), random.between(20, random.pick([300, ms])));
      world.scheduler.schedule(() => world.restart(leading), random.between(ms, MAX_FREEZE_MS + 1));
    }
    return () => {};
  },
});
