import { catchError, defer, EMPTY, map, merge, type Observable, throwError, toArray } from 'rxjs';
import { RefusedError } from '../../errors.js';
import type { AdminContext } from '../admin/admin-context.js';
import type { GroupThreads } from './group-threads.js';
import type { AdminRequest } from './messages.js';

/** The options that all admin calls on a node's groups share. */
interface Options {
  readonly groups?: readonly string[];
}

/** Returns the node's admin context without the groups that run in worker threads. */
export const withoutThreads = (node: AdminContext, threads: GroupThreads | undefined): AdminContext =>
  threads === undefined ? node : { ...node, groups: node.groups.filter((group) => !threads.runs(group)) };

/**
 * Runs an admin call on groups in all threads: through `ask$` for this thread's groups, and in their workers for the others. Emits the
 * merged results by group. `threads` is undefined if there are no workers.
 */
export const askEverywhere$ = <Asked extends Options, Value>(
  node: AdminContext,
  threads: GroupThreads | undefined,
  what: AdminRequest['what'],
  ask$: (node: AdminContext, options: Asked) => Observable<ReadonlyMap<string, Value>>,
  options: Asked,
): Observable<ReadonlyMap<string, Value>> =>
  defer(() => {
    if (threads === undefined) return ask$(node, options);
    const { groups: own } = withoutThreads(node, threads);
    const elsewhere = node.groups.filter((group) => threads.runs(group)).map(({ group }) => group.name);
    const named = options.groups?.filter((name) => !elsewhere.includes(name));
    const here = named?.length === 0 ? [] : [ask$({ ...node, groups: own }, named === undefined ? options : { ...options, groups: named })];
    const there = threads.asks(what, options) as readonly Observable<ReadonlyMap<string, Value>>[];
    let refused: unknown;
    // A call for all groups means the groups that this node leads, in any thread, so ignore a thread that leads none.
    const unlessLed = (error: unknown): Observable<never> => {
      if (options.groups !== undefined || !(error instanceof RefusedError) || error.code !== 'NOT_LEADING') return throwError(() => error);
      refused = error;
      return EMPTY;
    };
    return merge(...[...here, ...there].map((asked$) => asked$.pipe(catchError(unlessLed)))).pipe(
      toArray(),
      map((answers) => {
        if (answers.length === 0 && refused !== undefined) throw refused;
        return new Map(answers.flatMap((answer) => [...answer]));
      }),
    );
  });
