import { ContainerModule } from 'inversify';
import { EMPTY, type Observable, type SchedulerLike, Subject } from 'rxjs';
import type { Random } from '../actor/random.js';
import { THREADS, type ThreadPort, type Threads } from '../api/thread-port.js';
import { runGroups } from '../threads/worker-runtime.js';
import { MEMORY, type Memory, RANDOM, SCHEDULER, WALL_CLOCK, type WallClock } from '../wiring/injection-tokens.js';

/**
 * Fake worker threads. They run on the current thread and the node's clock; messages are cloned, as between real threads. `parts` are the
 * groups that they run, which must also be given to the node.
 */
export const simulatedThreads = (count: number, ...parts: readonly ContainerModule[]): ContainerModule =>
  new ContainerModule(({ bind }) => {
    const threads = (scheduler: SchedulerLike, random: Random, wallClock: WallClock, memory: Memory): Threads => {
      // Give each fake thread the node's simulated RNG, clock and memory usage, because the real ones would differ between runs.
      const environment = new ContainerModule((own) => {
        own.bind(RANDOM).toConstantValue(random);
        own.bind(WALL_CLOCK).toConstantValue(wallClock);
        own.bind(MEMORY).toConstantValue(memory);
      });
      return { count, decorates: true, open: () => openThread(scheduler, [...parts, environment]) };
    };
    bind(THREADS).toResolvedValue(threads, [SCHEDULER, RANDOM, WALL_CLOCK, MEMORY]).inSingletonScope();
  });

const openThread = (scheduler: SchedulerLike, parts: readonly ContainerModule[]): ThreadPort => {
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
