import { catchError, defer, EMPTY, map, merge, type Observable, throwError, toArray } from 'rxjs';
import { RefusedError } from '../errors.js';
import type { AdminContext } from '../operations/admin/admin-context.js';
import type { AdminRequest } from './messages.js';
import type { WorkerPool } from './worker-pool.js';

/** The options that all admin calls on a node's groups share. */
interface Options {
  readonly groups?: readonly string[];
}

/** Returns the node's admin context without the groups that run in worker threads. */
export const withoutThreads = (node: AdminContext, threads: WorkerPool | undefined): AdminContext =>
  threads === undefined ? node : { ...node, groups: node.groups.filter((group) => !threads.runsGroup(group)) };

/**
 * Runs an admin call on the node's groups, whichever thread they run in: `ask$` handles those in the main thread, and each worker handles
 * its own. Emits the merged results by group. `threads` is undefined if there are no workers.
 */
export const askEverywhere$ = <Asked extends Options, Value>(
  node: AdminContext,
  threads: WorkerPool | undefined,
  what: AdminRequest['what'],
  ask$: (node: AdminContext, options: Asked) => Observable<ReadonlyMap<string, Value>>,
  options: Asked,
): Observable<ReadonlyMap<string, Value>> =>
  defer(() => {
    if (threads === undefined) return ask$(node, options);
    const { groups: own } = withoutThreads(node, threads);
    const workerGroups = node.groups.filter((group) => threads.runsGroup(group)).map(({ group }) => group.name);
    const named = options.groups?.filter((name) => !workerGroups.includes(name));
    const localResults =
      named?.length === 0 ? [] : [ask$({ ...node, groups: own }, named === undefined ? options : { ...options, groups: named })];
    const workerResults = threads.adminCalls(what, options) as readonly Observable<ReadonlyMap<string, Value>>[];
    let refusal: unknown;
    // A call for all groups means the groups that this node leads, in any thread, so ignore a thread that leads none.
    const ignoreNotLeading = (error: unknown): Observable<never> => {
      if (options.groups !== undefined || !(error instanceof RefusedError) || error.code !== 'NOT_LEADING') return throwError(() => error);
      refusal = error;
      return EMPTY;
    };
    return merge(...[...localResults, ...workerResults].map((result$) => result$.pipe(catchError(ignoreNotLeading)))).pipe(
      toArray(),
      map((answers) => {
        if (answers.length === 0 && refusal !== undefined) throw refusal;
        return new Map(answers.flatMap((answer) => [...answer]));
      }),
    );
  });
