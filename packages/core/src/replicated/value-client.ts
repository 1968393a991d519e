import { map } from 'rxjs';
import type { Change, ChangedState, Changes, ChangesOptions } from '../replication/change-feed-types.js';
import type { LogClient } from '../replication/client-types-and-errors.js';
import { closableIterator } from '../replication/closable-iterator.js';
import { checkedConditions, WATCH, type Watchable, watchThrough$ } from '../replication/watchable.js';
import type { NamedCall } from './value-client-types.js';

type Log = LogClient<NamedCall, unknown, NamedCall, unknown>;
type Item = Change<NamedCall, unknown> | ChangedState<NamedCall, unknown>;

/**
 * Converts the shorthand calls `'total'` and `{ add: 2 }` to the `[name, argument]` form stored in the log. Anything else is returned as it
 * is, for the state machine to accept or refuse.
 */
export const namedCall = (call: unknown, argument?: unknown): NamedCall => {
  if (typeof call === 'string') return argument === undefined ? [call] : [call, argument];
  const [only, ...others] = typeof call === 'object' && call !== null && !Array.isArray(call) ? Object.entries(call) : [];
  return only !== undefined && others.length === 0 ? namedCall(...only) : (call as NamedCall);
};

const withNamedReads = (item: Item): Item => {
  const { state } = item;
  return state === undefined ? item : { ...item, state: { query: (query) => state.query(namedCall(query)) } };
};

const namedChanges = (changes: ReturnType<Log['changes']>): Changes<NamedCall, unknown, NamedCall, unknown> =>
  closableIterator({
    next: async () => {
      const next = await changes.next();
      return next.done ? next : { done: false, value: withNamedReads(next.value) };
    },
    return: () => changes.return(),
  });

/**
 * Builds the client of a replicated value: its commands and reads by name, plus the methods and properties of the log client `log`. A
 * command or read hides a log member of the same name, and only commands and reads are enumerable.
 */
export const valueClient = (log: Log, calls: Readonly<Record<string, unknown>>): object => {
  const members: Log & Watchable = {
    get position() {
      return log.position;
    },
    submit: (command, options) => log.submit(namedCall(command), options),
    submit$: (command, options) => log.submit$(namedCall(command), options),
    query: (query, options) => log.query(namedCall(query), options),
    query$: (query, options) => log.query$(namedCall(query), options),
    [WATCH]: (read, argument, options) => watchThrough$(log, namedCall(read, argument), checkedConditions(options)),
    changes: ((options?: ChangesOptions) => namedChanges(log.changes(options))) as Log['changes'],
    changes$: ((options?: ChangesOptions) => log.changes$(options).pipe(map(withNamedReads))) as Log['changes$'],
    changeMembers: (changes, options) => log.changeMembers(changes, options),
    changeMembers$: (changes, options) => log.changeMembers$(changes, options),
    upgrade: (options) => log.upgrade(options),
  };
  return Object.freeze(Object.create(nonEnumerable(members), Object.getOwnPropertyDescriptors(calls)));
};

const nonEnumerable = (members: object): object => {
  for (const name of Object.keys(members)) Object.defineProperty(members, name, { enumerable: false });
  return members;
};
