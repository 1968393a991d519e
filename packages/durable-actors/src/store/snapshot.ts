import type { ActorId } from '../actor-id.js';
import { formatCodec, withFormat } from '../format.js';
import { type ActorRecord, ActorTable, type Purge } from './actor-table.js';
import { type CallBucket, CallTable } from './call-table.js';
import { Mailboxes } from './mailboxes.js';
import type { Message } from './message-table.js';

/** The whole replicated state. */
export interface Tables {
  /** The log time of the last change. */
  time: number;
  /** The number of commands applied so far. A host compares it with verdicts and reads, to find out whether its replica is current. */
  position: number;
  readonly actors: ActorTable;
  readonly calls: CallTable;
  readonly mailboxes: Mailboxes;
}

export const emptyTables = (onDeliverable: (actor: ActorId) => void): Tables => ({
  time: 0,
  position: 0,
  actors: new ActorTable(),
  calls: new CallTable(),
  mailboxes: new Mailboxes(onDeliverable),
});

/** A section of a snapshot, or a chunk of one. */
type Section =
  | readonly ['header', Iterable<readonly [time: number, position: number, purged: number]>]
  | readonly ['actors', Iterable<ActorRecord>]
  | readonly ['purges', Iterable<Purge>]
  | readonly ['calls', CallBucket, expiresAt: number]
  | readonly ['inboxes' | 'timers' | 'deadLetters', Iterable<Message>];

const CHUNK_CHARACTERS = 64 * 1024;

function* chunksOf(sections: readonly Section[]): Generator<Uint8Array> {
  for (const [name, rows, expiresAt = 0] of sections) {
    let json = '';
    const chunk = (): Uint8Array => withFormat(`["${name}",[${json}],${expiresAt}]`);
    for (const row of rows) {
      json += (json && ',') + JSON.stringify(row);
      if (json.length < CHUNK_CHARACTERS) continue;
      yield chunk();
      json = '';
    }
    if (json !== '') yield chunk();
  }
}

/** Captures the tables now, and encodes them as the chunks are pulled. */
export const snapshotOf = ({ time, position, actors, calls, mailboxes }: Tables): Iterable<Uint8Array> =>
  chunksOf([
    ['header', [[time, position, actors.purged]]],
    ['actors', actors.records()],
    ['purges', [...actors.purges.values()]],
    ...[...calls.buckets].map(([expiresAt, bucket]): Section => ['calls', [...bucket], expiresAt]),
    ['inboxes', mailboxes.inboxes.all()],
    ['timers', mailboxes.timers.all()],
    ['deadLetters', [...mailboxes.deadLetters.values()]],
  ]);

/** Adds the next chunk of a snapshot to tables that began empty. */
export const restoreChunk = (tables: Tables, bytes: Uint8Array): void => {
  const { actors, calls, mailboxes } = tables;
  const [name, rows, expiresAt] = formatCodec<Section>().decode(bytes);
  if (name === 'header') for (const row of rows) [tables.time, tables.position, actors.purged] = row;
  else if (name === 'actors') for (const row of rows) actors.put(row);
  else if (name === 'purges') for (const row of rows) actors.schedulePurge(row);
  else if (name === 'calls') for (const [id, record] of rows) calls.set({ id, expiresAt }, record);
  else if (name === 'deadLetters') for (const row of rows) mailboxes.addDeadLetter(row);
  else for (const row of rows) mailboxes.add(mailboxes[name], row);
};
