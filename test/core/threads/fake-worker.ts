import { type Part, SCHEDULER } from '@synod/core';
import { runGroups, THREADS, type ThreadPort } from '@synod/core/internal';
import { ContainerModule } from 'inversify';
import { EMPTY, of, type SchedulerLike, Subject } from 'rxjs';
import type { VirtualCluster } from '../../support/virtual-cluster.js';

export const TIMEOUT_MS = 30_000;

/** A worker in virtual time. While it is blocked, no message reaches it or leaves it. */
export class FakeWorker {
  isTerminated = false;
  /** Bytes of frames that it has received. */
  receivedBytes = 0;
  #held: (() => void)[] | undefined;

  /** `exports` are the exports of the module in the worker, and `exportsInMain` those in the main thread. */
  constructor(
    private readonly exports: Record<string, unknown>,
    private readonly exportsInMain = exports,
  ) {}

  block(): void {
    this.#held ??= [];
  }

  unblock(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const post of held) post();
  }

  get part(): Part {
    const threads = (scheduler: SchedulerLike) => ({
      count: 1,
      timeout: TIMEOUT_MS,
      exports: () => of(new Map(Object.entries(this.exportsInMain))),
      open: () => this.#open(scheduler),
    });
    return new ContainerModule(({ bind }) => void bind(THREADS).toResolvedValue(threads, [SCHEDULER]).inSingletonScope());
  }

  #open(scheduler: SchedulerLike): ThreadPort {
    const [toWorker$, toMain$] = [new Subject<object>(), new Subject<object>()];
    toWorker$.subscribe(({ frames }: { frames?: { bytes: Uint8Array } }) => (this.receivedBytes += frames?.bytes.length ?? 0));
    const postTo = (to$: Subject<object>) => (message: object) => {
      const copy = structuredClone(message);
      const post = (): void => void scheduler.schedule(() => this.isTerminated || to$.next(copy));
      if (this.#held === undefined) post();
      else this.#held.push(post);
    };
    const close = () => {
      this.isTerminated = true;
      return EMPTY;
    };
    const port = { post: postTo(toMain$), messages$: toWorker$, close };
    scheduler.schedule(() => runGroups(port, scheduler, new Map(Object.entries(this.exports))));
    return { post: postTo(toWorker$), messages$: toMain$, close };
  }
}

/** Advances time until the promise settles. Returns the virtual time that took, and its value or error. */
export const timed = async (cluster: VirtualCluster, promise: Promise<unknown>): Promise<{ ms: number; outcome: unknown }> => {
  const start = cluster.scheduler.now();
  const outcome = await cluster.settle(promise.catch((error: unknown) => error));
  return { ms: cluster.scheduler.now() - start, outcome };
};
