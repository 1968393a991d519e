import {
  colocated,
  logger,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  type Part,
  type RunningNode,
  runGroups,
  SCHEDULER,
  silentLogger,
  startNode,
  THREADS,
  type ThreadPort,
} from '@synod/core';
import { VirtualScheduler } from '@synod/core/simulation';
import { ContainerModule } from 'inversify';
import { EMPTY, of, type SchedulerLike, Subject } from 'rxjs';

export const TIMEOUT_MS = 30_000;

/** A worker in virtual time. While it is blocked, no message reaches it or leaves it. */
export class FakeWorker {
  isTerminated = false;
  /** Bytes of frames that it has received. */
  receivedBytes = 0;
  #held: (() => void)[] | undefined;

  /** `exports`: as the worker sees them; `exportsInMain`: as the main thread does. */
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

/** Nodes in one process, in virtual time. */
export class VirtualCluster {
  readonly time = new VirtualScheduler();
  readonly warnings: string[] = [];
  readonly #network = new MemoryNetwork();

  constructor(private readonly names: readonly string[]) {}

  /** Includes `memoryStorage()` unless `storage` is given. */
  start(self: string, parts: readonly Part[], scheduler: SchedulerLike = this.time, storage = memoryStorage()): Promise<RunningNode> {
    return this.settle(
      startNode(
        { self, cluster: colocated(this.names) },
        new ContainerModule(({ bind }) => void bind(SCHEDULER).toConstantValue(scheduler)),
        logger({ ...silentLogger, warn: (message) => this.warnings.push(message) }),
        memoryTransport(this.#network),
        storage,
        ...parts,
      ),
    );
  }

  runFor(ms: number): void {
    this.time.runUntil(this.time.now() + ms);
  }

  /** Advances time until the promise settles, for a virtual minute at most. */
  async settle<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settled = (): void => void (isSettled = true);
    promise.then(settled, settled);
    for (const end = this.time.now() + 60_000; !isSettled; await new Promise(setImmediate)) {
      if (this.time.now() > end) throw new Error('the promise has not settled within a minute');
      this.runFor(20);
    }
    return promise;
  }

  /** The virtual ms until the promise settles, and its value or error. */
  async timed(promise: Promise<unknown>): Promise<{ ms: number; outcome: unknown }> {
    const begun = this.time.now();
    const outcome = await this.settle(promise.catch((error: unknown) => error));
    return { ms: this.time.now() - begun, outcome };
  }
}
