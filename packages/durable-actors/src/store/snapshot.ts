import { fields } from '@synod/core/consensus';
import type { ActorId } from '../actor-id.js';
import { binary, text, union, versioned } from '../binary.js';
import { type ActorRecord, ActorTable, type Purge } from './actor-table.js';
import { type CallEntry, CallTable } from './call-table.js';
import { Mailboxes } from './mailboxes.js';
import type { Message } from './message-table.js';

/** The whole replicated state. */
export interface Tables {
  /** The log time of the last change. */
  time: number;
  readonly actors: ActorTable;
  readonly calls: CallTable;
  readonly mailboxes: Mailboxes;
}

export const emptyTables = (onDeliverable: (actor: ActorId) => void): Tables => ({
  time: 0,
  actors: new ActorTable(),
  calls: new CallTable(),
  mailboxes: new Mailboxes(onDeliverable),
});

interface Header {
  readonly time: number;
  readonly purged: number;
}

/** The type of the rows in each section of a snapshot. */
interface Rows {
  header: Header;
  actors: ActorRecord;
  purges: Purge;
  calls: CallEntry;
  inboxes: Message;
  timers: Message;
  deadLetters: Message;
}

type Chunk = { [Kind in keyof Rows]: { readonly kind: Kind; readonly rows: readonly Rows[Kind][] } }[keyof Rows];

const CHUNK_BYTES = 64 * 1024;

const { ascii, flag, index, list, orNone, structure, u32 } = fields;

const message = structure<Message>({
  key: text,
  id: binary,
  actor: text,
  sender: orNone(text),
  method: text,
  args: binary,
  dueAt: index,
  isDue: flag,
  failures: u32,
  lastFailure: orNone(binary),
  reruns: list(ascii, 1),
});

const ROWS: { readonly [Kind in keyof Rows]: fields.Field<Rows[Kind]> } = {
  header: structure<Header>({ time: index, purged: index }),
  actors: structure<ActorRecord>({ actor: text, writer: index, revision: index, state: orNone(binary) }),
  purges: structure<Purge>({ actor: text, writer: index, revision: index, dueAt: index }),
  calls: structure<CallEntry>({ id: binary, expiresAt: index, outcome: orNone(binary), reruns: list(ascii, 1) }),
  inboxes: message,
  timers: message,
  deadLetters: message,
};

const section = <Kind extends keyof Rows>(kind: Kind) =>
  structure<{ kind: Kind; rows: readonly Rows[Kind][] }>({ rows: list(ROWS[kind], 1) }, () => ({ kind }));

const chunkCodec = versioned(
  union<Chunk>({
    header: section('header'),
    actors: section('actors'),
    purges: section('purges'),
    calls: section('calls'),
    inboxes: section('inboxes'),
    timers: section('timers'),
    deadLetters: section('deadLetters'),
  }),
);

function* chunksOf<Kind extends keyof Rows>(kind: Kind, all: Iterable<Rows[Kind]>): Generator<Uint8Array> {
  let rows: Rows[Kind][] = [];
  let bytes = 0;
  for (const row of all) {
    rows.push(row);
    bytes += ROWS[kind].size(row);
    if (bytes < CHUNK_BYTES) continue;
    yield chunkCodec.encode({ kind, rows } as Chunk);
    rows = [];
    bytes = 0;
  }
  if (rows.length > 0) yield chunkCodec.encode({ kind, rows } as Chunk);
}

/** Captures the tables now, and encodes them as the chunks are pulled. */
export const snapshotOf = ({ time, actors, calls, mailboxes }: Tables): Iterable<Uint8Array> => {
  const sections = [
    chunksOf('header', [{ time, purged: actors.purged }]),
    chunksOf('actors', actors.records()),
    chunksOf('purges', actors.purges()),
    chunksOf('calls', calls.entries()),
    chunksOf('inboxes', mailboxes.inboxes.all()),
    chunksOf('timers', mailboxes.timers.all()),
    chunksOf('deadLetters', [...mailboxes.deadLetters.values()]),
  ];
  return (function* () {
    for (const chunks of sections) yield* chunks;
  })();
};

/** Adds the next chunk of a snapshot to tables that began empty. */
export const restoreChunk = (tables: Tables, bytes: Uint8Array): void => {
  const { actors, calls, mailboxes } = tables;
  const { kind, rows } = chunkCodec.decode(bytes);
  if (kind === 'header') for (const row of rows) [tables.time, actors.purged] = [row.time, row.purged];
  else if (kind === 'actors') for (const row of rows) actors.put(row);
  else if (kind === 'purges') for (const row of rows) actors.schedulePurge(row);
  else if (kind === 'calls') for (const row of rows) calls.set(row, row.outcome ?? row.reruns);
  else if (kind === 'deadLetters') for (const row of rows) mailboxes.addDeadLetter(row);
  else for (const row of rows) mailboxes.add(mailboxes[kind], row);
};
