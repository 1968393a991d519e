import { existsSync, realpathSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isMainThread, Worker, workerData } from 'node:worker_threads';
import { ConfigurationError, type Part, SCHEDULER } from '@synod/core';
import { THREADS, type ThreadPort, type Threads } from '@synod/core/internal';
import { unknownOptions } from '@synod/core/internal/text';
import { ContainerModule } from 'inversify';
import { defer, Observable, of, type SchedulerLike, timeout } from 'rxjs';
import { readClocks } from './cross-thread-clock.js';
import { importExports } from './load-module-exports.js';
import type { WorkerStartData } from './worker.js';

const WORKER = new URL('./worker.js', import.meta.url);
/** Max number of threads; more than any machine has processors. */
const MAX_THREADS = 1024;
const DEFAULT_TIMEOUT_MS = 30_000;
const MIN_TIMEOUT_MS = 1000;
/** Max time in ms to wait for a thread to terminate, which is impossible during a native call. After that, the node stops without it. */
const TERMINATE_TIMEOUT_MS = 5000;

/** The options of `threads`. */
export interface ThreadsOptions {
  /** Time in ms that a thread may be blocked before the node fails with `THREAD_HUNG`. Default: 30,000. `Infinity` disables the check. */
  readonly timeout?: number;
}

/**
 * Runs a node's groups in `count` worker threads, each with its own event loop, so that the node can use more than one processor.
 *
 * `module` is the module that exports the groups: `new URL('./groups.js', import.meta.url)`, or in CommonJS a path such as
 * `require.resolve('./groups')`. Every thread imports it, so it must have no other side effects. Groups that it does not export run in the
 * same thread as the callers and sockets. `count` may differ between restarts and between nodes.
 *
 * Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const threads = (count: number, module: URL | string, options: ThreadsOptions = {}): Part => {
  if (!Number.isInteger(count) || count < 1 || count > MAX_THREADS)
    throw new ConfigurationError('BAD_OPTION', `threads(…) was given ${String(count)} threads; the count must be from 1 to ${MAX_THREADS}`);
  const url = urlOf(module);
  const timeout = timeoutOf(options);
  if (!isMainThread && (workerData as Partial<WorkerStartData> | null)?.module === url)
    throw new ConfigurationError(
      'BAD_OPTION',
      `the module of threads(…), ${url}, starts the node itself: each thread would start it again. Put the groups in a module of their own`,
    );
  return new ContainerModule(({ bind }) => {
    const create = (scheduler: SchedulerLike): Threads => {
      checkClock(scheduler);
      return { count, timeout, exports: () => importExports(url), open: () => spawnWorker(url) };
    };
    bind(THREADS).toResolvedValue(create, [SCHEDULER]).inSingletonScope();
  });
};

const timeoutOf = (options: ThreadsOptions): number => {
  const { timeout = DEFAULT_TIMEOUT_MS } = options ?? {};
  for (const unknown of unknownOptions(options ?? {}, ['timeout']))
    throw new ConfigurationError('BAD_OPTION', `threads(…) has no option "${unknown}"; its only option is "timeout"`);
  if (typeof timeout === 'number' && timeout >= MIN_TIMEOUT_MS) return timeout;
  throw new ConfigurationError('BAD_OPTION', `"timeout" of threads(…) is ${String(timeout)}; it must be at least ${MIN_TIMEOUT_MS} ms`);
};

/**
 * Throws unless the scheduler's clock is `performance.now()`. Workers compare times with the main thread, and can reproduce only that
 * clock.
 */
const checkClock = (scheduler: SchedulerLike): void => {
  const [before, now, after] = [performance.now(), scheduler.now(), performance.now()];
  if (now < before - 1 || now > after + 1)
    throw new ConfigurationError(
      'OVERLAPPING_PARTS',
      'threads(…) cannot share a SCHEDULER whose clock is not performance.now(); leave one of them out. For virtual time, use simulatedThreads(…)',
    );
};

/**
 * Returns the `argv` for a worker. If the groups' module is also the entry script, `argv[1]` is replaced by the worker's script. The module
 * could otherwise conclude that it was run directly, and start the node again.
 */
const argvFor = (module: string): readonly string[] => {
  const isModule = (path: string): boolean =>
    module.startsWith('file:') && existsSync(path) && realpathSync(path) === realpathSync(fileURLToPath(module));
  return process.argv.map((word, i) => (i === 1 && isModule(word) ? fileURLToPath(WORKER) : word));
};

const urlOf = (module: URL | string): string => {
  const refuse = (why: string): never => {
    throw new ConfigurationError(
      'BAD_OPTION',
      `threads(…) needs the module that exports the groups, ${why}. Pass new URL('./groups.js', import.meta.url), or require.resolve('./groups')`,
    );
  };
  if (!(module instanceof URL) && typeof module !== 'string') return refuse(`but was given ${module === null ? 'null' : typeof module}`);
  const isUrl = module instanceof URL || /^[a-z]{2,}:/i.test(module);
  if (!isUrl && !isAbsolute(module))
    return refuse(`but was given ${JSON.stringify(module)}, a relative path that each thread would resolve differently`);
  const url = isUrl ? new URL(module) : pathToFileURL(module);
  if (url.protocol === 'file:' && !existsSync(fileURLToPath(url))) return refuse(`but ${fileURLToPath(url)} does not exist`);
  return url.href;
};

const spawnWorker = (module: string): ThreadPort => {
  const workerStartData: WorkerStartData = { module, moment: readClocks(), argv: argvFor(module) };
  const worker = new Worker(WORKER, { workerData: workerStartData, name: 'synod groups' });
  let isClosed = false;
  return {
    post: (message, transferList) => worker.postMessage(message, [...new Set(transferList)] as ArrayBuffer[]),
    messages$: new Observable((subscriber) => {
      // Under `node --watch`, a worker also reports its imports, so that a change to them reloads the program.
      worker.on(
        'message',
        (message: Record<string, unknown>) => message['watch:import'] ?? message['watch:require'] ?? subscriber.next(message),
      );
      worker.on('error', (error) => subscriber.error(error));
      worker.on('exit', (code) => {
        if (!isClosed) subscriber.error(new Error(`a worker thread of the node exited with code ${code}`));
      });
    }),
    close: () =>
      defer(() => {
        isClosed = true;
        return worker.terminate();
      }).pipe(timeout({ first: TERMINATE_TIMEOUT_MS, with: () => of(worker.unref()) })),
  };
};
