import type { Reply } from '../index.js';
import { pairsOf, type Words } from '../store/reply.js';
import type { DatabaseQuery } from './database-query.js';

type Pending = readonly [id: string, consumer: string, idleMs: number, deliveries: number];

const fieldsOf = (reply: Reply): Readonly<Record<string, Reply>> => Object.fromEntries(pairsOf(reply as readonly Reply[]));

/** Yields the commands that recreate a stream, including its consumer groups and their pending entries. */
export function* dumpStream(key: string, databaseQuery: DatabaseQuery): Iterable<Words> {
  // A stream can exist without ever having had an entry, so create it through a temporary group.
  yield ['XGROUP', 'CREATE', key, '', '0', 'MKSTREAM'];
  yield ['XGROUP', 'DESTROY', key, ''];
  for (let from = '-'; ;) {
    const [entry] = databaseQuery('XRANGE', key, from, '+', 'COUNT', '1') as readonly (readonly [id: string, fields: Words])[];
    if (entry === undefined) break;
    const [id, fields] = entry;
    yield ['XADD', key, id, ...fields];
    from = `(${id}`;
  }
  const stream = fieldsOf(databaseQuery('XINFO', 'STREAM', key));
  const [last, added, deleted] = ['last-generated-id', 'entries-added', 'max-deleted-entry-id'].map((name) => String(stream[name]));
  yield ['XSETID', key, last!, 'ENTRIESADDED', added!, 'MAXDELETEDID', deleted!];
  for (const group of databaseQuery('XINFO', 'GROUPS', key) as readonly Reply[]) yield* dumpGroup(key, fieldsOf(group), databaseQuery);
}

function* dumpGroup(key: string, group: Readonly<Record<string, Reply>>, databaseQuery: DatabaseQuery): Iterable<Words> {
  const name = group.name as string;
  yield ['XGROUP', 'CREATE', key, name, group['last-delivered-id'] as string, 'ENTRIESREAD', String(group['entries-read'] ?? -1)];
  for (const consumer of databaseQuery('XINFO', 'CONSUMERS', key, name) as readonly Reply[])
    yield ['XGROUP', 'CREATECONSUMER', key, name, fieldsOf(consumer).name as string];
  const pending = databaseQuery('XPENDING', key, name, '-', '+', String(group.pending)) as readonly Pending[];
  for (const [id, consumer, idle, deliveries] of pending)
    yield ['XCLAIM', key, name, consumer, '0', id, 'IDLE', String(idle), 'RETRYCOUNT', String(deliveries), 'FORCE', 'JUSTID'];
}
