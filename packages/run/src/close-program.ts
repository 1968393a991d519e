import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger, Node } from '@synod/core';
import { PROGRESS_INTERVAL_MS } from './graceful-stop.js';
import type { Work } from './served.js';
import { withProgress } from './settings/with-progress.js';

const CALLS_POLL_MS = 10;
/** Time in ms for a connection's `close` handler to make its call. It may await other work first, which cannot be observed. */
const CLOSE_HANDLER_GRACE_MS = 250;
/** The share of the timeout for a group that is never idle. Its calls may come from a loop, which only a resource's `close` ends. */
const BUSY_GROUP_TIMEOUT_SHARE = 0.25;
/** Max time in ms for resources to close after the requests have used up the timeout. */
const LATE_CLOSE_TIMEOUT_MS = 1000;

/** Under `node --watch`, the program is down until its old process has ended, so a stop waits only briefly. */
export const defaultCloseTimeoutMs = (): number => (process.env.WATCH_REPORT_DEPENDENCIES ? 2000 : 10_000);

/**
 * Closes a program's servers, waits for the calls that their connections leave behind, and then closes its resources. Functions run
 * alongside, because they may end a server's streams. Neither a failure nor a request that hangs keeps the node from stopping gracefully.
 */
export const closeProgram = async (
  node: Pick<Node, 'pendingCalls' | 'hasRunningTurns'>,
  serving: Promise<readonly Work[]>,
  timeoutMs: number,
  logger: Logger,
): Promise<void> => {
  const awaited = new Set<() => string>();
  const awaitedText = (): string => [...new Set([...awaited].map((describe) => describe()))].join(' and ');
  const track = <T>(promise: Promise<T>, describe: () => string): Promise<T> => {
    awaited.add(describe);
    return promise.finally(() => awaited.delete(describe));
  };
  const open = new Set<Work>();
  const close = (kind: Work['kind']): Promise<unknown> =>
    Promise.all(
      [...open]
        .filter((work) => work.kind === kind && open.delete(work))
        .map((work) => track(work.close(), work.describe).catch((error) => logger.error('the program failed to close', { error }))),
    );
  const closeResources = async (): Promise<void> => {
    if (open.size === 0) return;
    const warning = `calls ${namesOf([...open])} while turns of durable actors are running. If actors use it, close it in the stop of a service(…) part instead of returning it from serve`;
    const hadTurns = node.hasRunningTurns?.();
    if (hadTurns) logger.warn(warning);
    await close('resource');
    // The node still accepts calls, so a turn may have started meanwhile.
    if (!hadTurns && node.hasRunningTurns?.()) logger.warn(warning);
  };

  let isLate = false;
  const calledGroups = (): string[] => Object.entries(node.pendingCalls?.() ?? {}).flatMap(([group, calls]) => (calls > 0 ? group : []));
  const finishCalls = async (serversClosed: Promise<unknown>): Promise<void> => {
    let neverIdle = calledGroups();
    const pollWhile = async (condition: () => boolean | Promise<boolean>): Promise<void> => {
      while (!isLate && (await condition())) {
        await sleep(CALLS_POLL_MS);
        neverIdle = calledGroups().filter((group) => neverIdle.includes(group));
      }
    };
    await pollWhile(() => outlasts(serversClosed, 0));
    const closedAtMs = performance.now();
    const isWithin = (ms: number): boolean => performance.now() - closedAtMs < ms;
    const limitMs = timeoutMs * BUSY_GROUP_TIMEOUT_SHARE;
    const isAwaited = (group: string): boolean => !neverIdle.includes(group) || isWithin(limitMs);
    const describe = (): string => `calls to ${calledGroups().join(', ') || 'the node'}`;
    await track(
      pollWhile(() => isWithin(Math.min(CLOSE_HANDLER_GRACE_MS, limitMs)) || calledGroups().some(isAwaited)),
      describe,
    );
    if (!isLate && neverIdle.length > 0)
      logger.warn(`stops waiting for ${describe()} after ${limitMs} ms. End background calls when the stopping signal aborts`);
  };
  const closeInOrder = async (): Promise<void> => {
    const all = await track(serving, () => 'the serve function to return').catch(() => []);
    for (const work of all) open.add(work);
    const hasClients = all.some((work) => work.mayHaveClients());
    const [servers, functions] = [close('server'), close('function')];
    await (hasClients ? finishCalls(servers) : servers);
    await Promise.all([functions, closeResources()]);
  };

  isLate = await withProgress(outlasts(closeInOrder(), timeoutMs), PROGRESS_INTERVAL_MS, (seconds) =>
    logger.info(`is still stopping (${seconds} s): waits up to ${timeoutMs} ms (closeTimeout) for ${awaitedText()}`),
  );
  if (!isLate) return;
  logger.warn(
    `stops although the program has not finished its requests in ${timeoutMs} ms (closeTimeout). It waited for ${awaitedText()}. ${remedyText([...open])}`,
  );
  await outlasts(closeResources(), Math.min(timeoutMs, LATE_CLOSE_TIMEOUT_MS));
};

const namesOf = (resources: readonly Work[]): string => [...new Set(resources.map(({ describe }) => describe()))].join(', ');

const remedyText = (resources: readonly Work[]): string => {
  const remedy = 'End such work when the stopping signal aborts, or raise closeTimeout';
  if (resources.length === 0) return remedy;
  return `${remedy}. ${namesOf(resources)} runs only after the requests: if it ends them, return () => object.close() from serve instead of the object`;
};

const outlasts = (work: Promise<unknown>, timeoutMs: number): Promise<boolean> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, timeoutMs, true);
    work.then(() => resolve(false), reject).finally(() => clearTimeout(timer));
  });
