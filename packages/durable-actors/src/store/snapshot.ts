import type { ActorId } from '../actor-id.js';
import { batchesOf } from '../batches.js';
import { versionedJsonCodec } from '../format.js';
import type { StoredState } from '../registered-class.js';
import { ActorTable, type TombstoneExpiry } from './actor-table.js';
import { CallOutcomeTable, type CallRecord } from './call-outcome-table.js';
import { MessageQueues } from './message-queues.js';
import { type StoredMessage, sizeOfMessage } from './message-table.js';

/** The whole replicated state. */
export interface StoreTables {
  /** The log time of the last change. */
  time: number;
  /** A host compares this count with the results of commands and reads, to find out whether its replica is current. */
  appliedCommands: number;
  readonly actors: ActorTable;
  readonly calls: CallOutcomeTable;
  readonly queues: MessageQueues;
}

export const emptyTables = (onInboxChange: (actor: ActorId) => void): StoreTables => ({
  time: 0,
  appliedCommands: 0,
  actors: new ActorTable(),
  calls: new CallOutcomeTable(),
  queues: new MessageQueues(onInboxChange),
});

/** A chunk of a snapshot. The rows of a table fill as many chunks as they need. */
type SnapshotChunk =
  | readonly ['header', [time: number, appliedCommands: number, purged: number]]
  | readonly ['actors', ActorRow[]]
  | readonly ['purges', TombstoneExpiry[]]
  | readonly ['calls', [id: string, CallRecord][], expiresAt: number]
  | readonly ['inboxes' | 'timers' | 'deadLetters', StoredMessage[]];

type ActorRow = readonly [actor: ActorId, writer: number, revision: number, state: StoredState | null];

const CHUNK_CHARACTERS = 64 * 1024;
/** The approximate size of a row without its strings. */
const ROW_CHARACTERS = 32;
const codec = versionedJsonCodec<SnapshotChunk>();

const chunkRows = <Row>(rows: Row[], sizeOf: (row: Row) => number): Iterable<Row[]> =>
  batchesOf(rows, (row) => ROW_CHARACTERS + sizeOf(row), CHUNK_CHARACTERS);

/** Captures the tables now, and encodes them as the chunks are pulled. */
export const snapshotOf = ({ time, appliedCommands, actors, calls, queues }: StoreTables): Iterable<Uint8Array> => {
  const [records, purged, purges] = [actors.allRecords(), actors.purged, [...actors.purges.values()]];
  const buckets = [...calls.buckets].map(([expiresAt, bucket]) => ({ expiresAt, bucket: [...bucket] }));
  const messages = { inboxes: queues.inboxes.all(), timers: queues.timers.all(), deadLetters: [...queues.deadLetters.values()] };
  return (function* () {
    yield codec.encode(['header', [time, appliedCommands, purged]]);
    for (const rows of chunkRows(records, ({ actor, state = '' }) => actor.length + state.length))
      yield codec.encode(['actors', rows.map(({ actor, writer, revision, state = null }) => [actor, writer, revision, state])]);
    for (const rows of chunkRows(purges, ({ actor }) => actor.length)) yield codec.encode(['purges', rows]);
    for (const { expiresAt, bucket } of buckets)
      for (const rows of chunkRows(bucket, ([, record]) => record.length)) yield codec.encode(['calls', rows, expiresAt]);
    for (const name of ['inboxes', 'timers', 'deadLetters'] as const)
      for (const rows of chunkRows(messages[name], (row) => sizeOfMessage(row) + row.lastFailure.length)) yield codec.encode([name, rows]);
  })();
};

/** Adds the next chunk of a snapshot to tables that began empty. */
export const restoreChunk = (tables: StoreTables, bytes: Uint8Array): void => {
  const { actors, calls, queues } = tables;
  const [name, rows, expiresAt] = codec.decode(bytes);
  if (name === 'header') [tables.time, tables.appliedCommands, actors.purged] = rows;
  else if (name === 'actors')
    for (const [actor, writer, revision, state] of rows) actors.putRecord({ actor, writer, revision, state: state ?? undefined });
  else if (name === 'purges') for (const row of rows) actors.addTombstoneExpiry(row);
  else if (name === 'calls') for (const [id, record] of rows) calls.set({ id, expiresAt }, record);
  else if (name === 'deadLetters') for (const row of rows) queues.addDeadLetter(row);
  else for (const row of rows) queues.insertMessage(queues[name], row);
};
