import { ContainerModule } from 'inversify';
import { EMPTY, type Observable, type SchedulerLike, Subject } from 'rxjs';
import type { Random } from '../actor/random.js';
import { THREADS, type ThreadPort, type Threads } from '../node/threads/port.js';
import { runGroups } from '../node/threads/run-groups.js';
import { MEMORY, type Memory, RANDOM, SCHEDULER, WALL_CLOCK, type WallClock } from '../wiring/tokens.js';

/**
 * Fake worker threads. They run on the current thread and the node's clock; messages are cloned, as between real threads. `parts` are the
 * groups that they run, which must also be given to the node.
 */
export const simulatedThreads = (count: number, ...parts: readonly ContainerModule[]): ContainerModule =>
  new ContainerModule(({ bind }) => {
    const threads = (scheduler: SchedulerLike, random: Random, wallClock: WallClock, memory: Memory): Threads => {
      // The process's real RNG, clock and memory usage would differ between runs.
      const surroundings = new ContainerModule((own) => {
        own.bind(RANDOM).toConstantValue(random);
        own.bind(WALL_CLOCK).toConstantValue(wallClock);
        own.bind(MEMORY).toConstantValue(memory);
      });
      return { count, decorates: true, open: () => opened(scheduler, [...parts, surroundings]) };
    };
    bind(THREADS).toResolvedValue(threads, [SCHEDULER, RANDOM, WALL_CLOCK, MEMORY]).inSingletonScope();
  });

const opened = (scheduler: SchedulerLike, parts: readonly ContainerModule[]): ThreadPort => {
  const [toThread$, fromThread$] = [new Subject<object>(), new Subject<object>()];
  let hasEnded = false;
  const post =
    (to$: Subject<object>): ThreadPort['post'] =>
    (message, owned) => {
      const copy = structuredClone(message, { transfer: [...new Set(owned)] as ArrayBuffer[] });
      scheduler.schedule(() => {
        if (!hasEnded) to$.next(copy);
      });
    };
  const close = (): Observable<never> => {
    hasEnded = true;
    return EMPTY;
  };
  scheduler.schedule(() => runGroups({ post: post(fromThread$), messages$: toThread$, close }, scheduler, parts));
  return { post: post(toThread$), messages$: fromThread$, close };
};
