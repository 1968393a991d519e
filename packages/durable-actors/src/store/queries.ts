import type { ActorId } from '../actor-id.js';
import type { ActorRecord } from './actor-table.js';
import type { Token } from './commands.js';
import { type Message, sizeOfMessage } from './message-table.js';
import type { Tables } from './snapshot.js';

/** The totals of a group of durable actors. */
export interface StoreStats {
  /** The number of actors that have stored state. */
  readonly actors: number;
  /** The number of messages in all inboxes, including timers that have fired. */
  readonly messages: number;
  /** The number of timers that have not fired yet. */
  readonly timers: number;
  readonly deadLetters: number;
  /** The estimated memory that all of these need. `maxStoredBytes` limits it. */
  readonly bytes: number;
}

/** Max size of a page of messages or keys, unless it has only one. */
const MAX_PAGE_BYTES = 128 * 1024;

export const pageOf = <Item>(items: Iterable<Item>, limit: number, sizeOf: (item: Item) => number): Item[] => {
  const page: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    bytes += sizeOf(item);
    if (page.length > 0 && bytes > MAX_PAGE_BYTES) break;
    if (page.push(item) >= limit) break;
  }
  return page;
};

export const statsOf = ({ actors, mailboxes }: Tables): StoreStats => ({
  actors: actors.size,
  messages: mailboxes.inboxes.size,
  timers: mailboxes.timers.size,
  deadLetters: mailboxes.deadLetters.size,
  bytes: actors.bytes + mailboxes.bytes,
});

const QUERIES = {
  position: ({ position }: Tables): number => position,

  /** Returns an actor, or null if it still has the token `seen`. */
  actor: ({ actors }: Tables, actor: ActorId, seen: Token | null): ActorRecord | null =>
    seen !== null && actors.isCurrent(actor, seen) ? null : actors.get(actor),

  keys: ({ actors }: Tables, kind: string, after: ActorId | null, limit: number): ActorId[] =>
    pageOf(actors.list(kind, after), limit, ({ length }) => length),

  deadLetters: ({ mailboxes }: Tables, after: string, limit: number): Message[] => {
    const letters = [...mailboxes.deadLetters.values()].filter(({ id }) => id > after).sort((a, b) => (a.id < b.id ? -1 : 1));
    return pageOf(letters, limit, (letter) => sizeOfMessage(letter) + letter.lastFailure.length);
  },

  stats: statsOf,
};

type QueryName = keyof typeof QUERIES;
/** A query of the store: its name, followed by its arguments. */
export type Query<Name extends QueryName = QueryName> = {
  [N in QueryName]: (typeof QUERIES)[N] extends (tables: Tables, ...args: infer Args) => unknown ? readonly [N, ...Args] : never;
}[Name];
export type Answer<Name extends QueryName = QueryName> = ReturnType<(typeof QUERIES)[Name]>;

export const answer = (tables: Tables, [name, ...args]: Query): Answer =>
  (QUERIES[name] as (tables: Tables, ...args: unknown[]) => Answer)(tables, ...args);
