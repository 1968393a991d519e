import type { ClusterWait, MethodSignature } from '@synod/core/internal';
import { callDeadline } from '@synod/core/internal';
import type { RegisteredClass } from '../api/registered-class.js';
import type { HistoryStreamOptions } from '../calls/client-types.js';
import { checkTimeout } from '../feeds/cut-off-detector.js';

// A node from `connect` has no runtime until it has found its cluster. These wrappers let its calls and streams wait for that.

type Method = (...args: unknown[]) => unknown;

const call = (optionsAt: number): MethodSignature => ({ returns: 'promise', optionsAt });

const stream = (returns: MethodSignature['returns'], optionsAt: number): MethodSignature => ({
  returns,
  endsOnStop: true,
  timeoutOf(args) {
    const { timeout, limit, before }: HistoryStreamOptions = args[optionsAt] ?? {};
    const isPage = limit !== undefined || typeof before === 'string';
    return checkTimeout(timeout) ?? (isPage ? callDeadline(0) : Number.POSITIVE_INFINITY);
  },
});

const SIGNATURES: Readonly<Record<string, MethodSignature>> = {
  call$: { returns: 'observable', optionsAt: 3 },
  state: call(1),
  state$: stream('observable', 1),
  history$: stream('observable', 2),
  history: stream('iterator', 2),
  keys: call(0),
  delete: call(1),
  list: call(0),
  retry: call(1),
  discard: call(1),
  stats: call(0),
};

const waitingMethods = (wait: ClusterWait, methods: object): object =>
  Object.fromEntries(Object.entries(methods).map(([name, method]) => [name, wait.defer(SIGNATURES[name] as MethodSignature, method)]));

export const waitingCollection = (wait: ClusterWait, actorClass: RegisteredClass, collection: object): object => {
  const stubOf = collection as (key: unknown, options: unknown) => Record<string, Method>;
  const invoke = wait.defer(call(0), (options, key, method, ...args) => stubOf(key, options)[method as string]?.(...args));
  return Object.assign(
    (key: unknown, options: unknown) =>
      wait.isConnected ? stubOf(key, options) : actorClass.createStub((method, args) => invoke(options, key, method, ...args)),
    waitingMethods(wait, collection),
  );
};

export const waitingClient = <Client extends { readonly deadLetters: object; readonly stats: object }>(
  wait: ClusterWait,
  classes: ReadonlyMap<string, RegisteredClass>,
  client: Client,
): Client =>
  ({
    ...Object.fromEntries([...classes].map(([name, each]) => [name, waitingCollection(wait, each, Reflect.get(client, name) as object)])),
    ...waitingMethods(wait, { stats: client.stats }),
    deadLetters: waitingMethods(wait, client.deadLetters),
  }) as Client;
