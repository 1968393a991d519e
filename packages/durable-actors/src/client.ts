import { ConfigurationError, type QueryOptions, RefusedError, type SubmitOptions } from '@synod/core';
import { defer, firstValueFrom, map, type Observable } from 'rxjs';
import { type ActorId, keyOf, kindOf } from './actor-id.js';
import { type ActorKind, type ActorMethod, DELETE } from './actor-kind.js';
import type { DeadLetter, DeadLetters, DurableActorsClient, PageOptions } from './client-types.js';
import type { ActorClasses, Settings } from './options.js';
import { errorOf } from './outcome.js';
import type { ActorRuntime } from './runtime/actor-runtime.js';
import { outcome$, type Settle } from './runtime/call-router.js';
import { TurnScope } from './runtime/turn-scope.js';
import type { Message } from './store/message-table.js';
import { decode, encode } from './values.js';

/** Returns the node's runtime. Throws `StoppedError` if the node has not started. */
type Running = () => ActorRuntime;

const limitOf = ({ limit = 1000 }: PageOptions): number => {
  if (Number.isInteger(limit) && limit > 0) return limit;
  throw new ConfigurationError('BAD_OPTION', `limit is ${String(limit)}. Pass a positive integer`);
};

const collectionOf = (kind: ActorKind, running: Running): object => {
  const start = (key: string, method: string, args: unknown[], options: SubmitOptions | undefined, settle: Settle): void => {
    const { router, host, environment, settings } = running();
    const target = kind.methods.get(method) as ActorMethod;
    const runMs = target.isDeclaredAsync || host.asyncMethods.get(target) ? settings.turnTimeout : 0;
    router.call(kind.id(key), method, encode('arguments', args, environment.maxValueBytes), runMs, options, settle);
  };
  const call = (key: string, method: string, args: unknown[], options: SubmitOptions | undefined): Promise<unknown> => {
    // Throw instead of rejecting, so that the turn fails even if its method does not await the call.
    TurnScope.refuseCall();
    return new Promise((resolve, reject) => start(key, method, args, options, { resolve, reject }));
  };
  return Object.assign((key: string, options?: SubmitOptions) => kind.stub((method, args) => call(key, method, args, options)), {
    call$: (key: string, method: string, args: unknown[], options?: SubmitOptions) =>
      outcome$((settle) => {
        TurnScope.refuseCall();
        if (method === DELETE || !kind.methods.has(method))
          throw new RefusedError(
            'NO_SUCH_METHOD',
            `${kind.name} has no method ${JSON.stringify(method)}. Call a method that its class declares`,
          );
        if (!Array.isArray(args)) throw new ConfigurationError('BAD_OPTION', 'the arguments of call$ are not an array. Pass [] for none');
        start(key, method, args, options, settle);
      }),
    state: async (key: string, options?: QueryOptions) => TurnScope.outside(() => running().store.readState(kind, kind.id(key), options)),
    state$: (key: string) =>
      defer(() => {
        const { watchers, store } = running();
        return watchers.watch$(kind.id(key)).pipe(map((record) => store.stateIn(kind, record)));
      }),
    keys: async (options: PageOptions = {}) => {
      const after = options.after === undefined ? null : kind.id(options.after);
      return (await read(running, (store) => store.query$(['keys', kind.name, after, limitOf(options)], options))).map(keyOf);
    },
    delete: (key: string, options?: SubmitOptions) => call(key, DELETE, [], options),
  });
};

const read = <Answer>(running: Running, query$: (store: ActorRuntime['store']) => Observable<Answer>): Promise<Answer> =>
  TurnScope.outside(() => firstValueFrom(defer(() => query$(running().store))));

const addressOf = (actor: ActorId): DeadLetter['to'] => ({ actor: kindOf(actor), key: keyOf(actor) });

const deadLetterOf = ({ id, actor, sender, method, args, failures, lastFailure, dueAt }: Message): DeadLetter => {
  const { code, message } = errorOf(lastFailure);
  return {
    id,
    to: addressOf(actor),
    from: sender === undefined ? undefined : addressOf(sender),
    method,
    args: decode(args) as unknown[],
    attempts: failures,
    error: { code, message },
    failedAt: new Date(dueAt),
  };
};

const deadLettersOf = (running: Running): DeadLetters => {
  const resolve = async (id: string, retries: boolean, options: SubmitOptions | undefined): Promise<boolean> => {
    TurnScope.refuseCall();
    if (typeof id !== 'string') throw new ConfigurationError('BAD_OPTION', `the id is of type ${typeof id}. Pass the id of a dead letter`);
    const [status] = await firstValueFrom(running().environment.log.submit$({ kind: 'resolveDeadLetter', id, retries }, options));
    return status === 'done';
  };
  return {
    list: async (options = {}) =>
      (await read(running, (store) => store.query$(['deadLetters', options.after ?? '', limitOf(options)], options))).map(deadLetterOf),
    retry: (id, options) => resolve(id, true, options),
    discard: (id, options) => resolve(id, false, options),
  };
};

export const clientOf = <Actors extends ActorClasses>({ kinds }: Settings, running: Running): DurableActorsClient<Actors> =>
  ({
    ...Object.fromEntries([...kinds].map(([name, kind]) => [name, collectionOf(kind, running)])),
    deadLetters: deadLettersOf(running),
    stats: (options?: QueryOptions) => read(running, (store) => store.query$(['stats'], options)),
  }) as DurableActorsClient<Actors>;
