import type { ListClient, SeededRandom, Subject, World } from '@synod/core/simulation';
import { concat, defer, EMPTY, ignoreElements, interval, type Observable, take, takeWhile, tap } from 'rxjs';
import { WatchChecker } from '../watches/watch-checker.js';
import type { WatchedQuery } from '../watches/watched-query.js';
import { Watcher, type WatcherOptions } from '../watches/watcher.js';

const WATCHERS_PER_NODE = 3;
/** The time after the last call within which every watch must show the latest state. It covers the longest backoff. */
const MAX_AUDIT_MS = 6000;
const AUDIT_INTERVAL_MS = 20;

/** Draws any query. Only the list as a replicated value supports more than `count`. */
export const anyQuery = (random: SeededRandom, length: number): WatchedQuery =>
  random.pick<WatchedQuery>(['count', { multipleOf: random.between(2, 9) }, { reaches: length + random.between(1, 40) }]);

/** Adds watches on every node to a list. */
export const watched = <Client extends ListClient>(
  subject: Subject<Client>,
  drawQuery: WatcherOptions['drawQuery'] = () => 'count',
): Subject<Client> => {
  const checker = new WatchChecker();
  let scheduler: World['scheduler'] | undefined;

  /** Waits until all watches are current, and otherwise reports one. */
  const audit$: Observable<never> = defer(() =>
    scheduler === undefined
      ? EMPTY
      : interval(AUDIT_INTERVAL_MS, scheduler).pipe(
          take(MAX_AUDIT_MS / AUDIT_INTERVAL_MS),
          takeWhile(() => checker.outdated.length > 0),
          tap({ complete: () => checker.requireCurrent(MAX_AUDIT_MS) }),
          ignoreElements(),
        ),
  );

  return {
    ...subject,
    workload: {
      ...subject.workload,
      // The audit precedes the final writes, which would hide a missed change.
      ask: (client, invocation, deadline) => {
        const call$ = defer(() => subject.workload.ask(client, invocation, deadline));
        return String(invocation.arg).startsWith('probe') ? concat(audit$, call$) : call$;
      },
    },
    operate: (world, of) => {
      ({ scheduler } = world);
      let isRoaming = true;
      const listOn = (node: string) => of(world.host(node)) as ListClient as ReturnType<WatcherOptions['listOn']>;
      for (const node of world.hosts.keys())
        for (let i = 0; i < WATCHERS_PER_NODE; i++) {
          const random = world.random.split(`watcher ${node} ${i}`);
          new Watcher({ world, random, checker, node, listOn, drawQuery, isRoaming: () => isRoaming }).subscribeSoon();
        }
      const stop = subject.operate?.(world, of);
      return () => {
        isRoaming = false;
        stop?.();
      };
    },
    invariants: [...subject.invariants, ...checker.invariants],
    coverage: [...(subject.coverage ?? []), ...checker.coverage],
  };
};
