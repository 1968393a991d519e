import { catchError, EMPTY, type Observable, throwError } from 'rxjs';
import type { ClusterWait, MethodSignature } from '../api/cluster-wait.js';
import { LIFECYCLE_HOOKS, possibleProbe } from '../consensus/calls/probes.js';
import { StoppedError } from '../errors.js';
import { checkedConditions, WATCH, watchThrough$ } from '../replication/watchable.js';

/** The index of the options in the methods of the built-in clients. Any other method waits for the default deadline. */
const OPTIONS_AT: ReadonlyMap<string, number> = new Map(
  [
    ['upgrade', 'learn'],
    ['submit', 'query', 'changeMembers', 'propose', 'read', 'delete', 'ask'],
    ['setOnce'],
    ['change', 'call', 'compareAndSet'],
  ].flatMap((methods, index) => methods.map((method) => [method, index] as const)),
);
/** The members that are not methods, with their values while there is no client. */
const PROPERTIES = { position: 0, pendingCalls: 0, commandBytes: undefined, toJSON: undefined };
/** Other code changes its treatment of an object that has one of these methods. Fastify takes `getter` and `setter` for an accessor. */
const ABSENT_MEMBERS = ['then', 'getter', 'setter', ...LIFECYCLE_HOOKS];
const MEMBER_CHANGE_TIMEOUT_MS = 600_000;
const forever = (): number => Number.POSITIVE_INFINITY;

const signatureOf = (name: string): MethodSignature => {
  const isObservable = name.endsWith('$');
  const method = isObservable ? name.slice(0, -1) : name;
  if (method === 'changes') return { returns: isObservable ? 'observable' : 'iterator', timeoutOf: forever };
  return {
    returns: isObservable ? 'observable' : 'promise',
    optionsAt: OPTIONS_AT.get(method),
    ...(method === 'changeMembers' && { timeoutOf: () => MEMBER_CHANGE_TIMEOUT_MS }),
  };
};

/** Starts a watch once the cluster is found. Unlike a stream with `endsOnStop`, it reports a failure of the node. */
const deferredWatch$ = (wait: ClusterWait, getClient: () => object, query: unknown, options: unknown): Observable<unknown> => {
  const { timeout } = checkedConditions(options);
  const timeoutOf = timeout === undefined ? forever : () => timeout;
  const watch$ = wait.defer({ returns: 'observable', timeoutOf }, (copy) => watchThrough$(getClient(), copy, options));
  return (watch$(query) as Observable<unknown>).pipe(
    catchError((error) => (error instanceof StoppedError && error.cause === undefined ? EMPTY : throwError(() => error))),
  );
};

/** Stands in for the client of a group, which cannot be created before the cluster's topology is known. */
export const waitingClient = (wait: ClusterWait, getClient: () => object): object => {
  const memberOf = (name: string | symbol) => {
    const client = getClient();
    const member = Reflect.get(client, name);
    return typeof member === 'function' ? member.bind(client) : member;
  };
  return new Proxy(PROPERTIES, {
    get(properties, name) {
      if (wait.isConnected) return memberOf(name);
      if (name === WATCH) return (query: unknown, options?: unknown) => deferredWatch$(wait, getClient, query, options);
      if (typeof name !== 'string' || ABSENT_MEMBERS.includes(name) || name in properties) return Reflect.get(properties, name);
      if (name === 'decided$') return wait.defer({ returns: 'observable', timeoutOf: forever, endsOnStop: true }, () => memberOf(name))();
      // `send` has no result that could report a later failure, so it throws at once.
      const method = (...args: unknown[]) => memberOf(name)(...args);
      if (name === 'send') return method;
      const signature = signatureOf(name);
      const deferred = wait.defer(signature, method);
      if (signature.returns !== 'promise' || OPTIONS_AT.has(name)) return deferred;
      // The client of another protocol may have any method.
      const isDeclared = (): boolean => wait.isConnected && typeof Reflect.get(getClient(), name) === 'function';
      return (...args: unknown[]) => (isDeclared() ? method(...args) : possibleProbe(name, (async () => deferred(...args))(), isDeclared));
    },
  });
};
