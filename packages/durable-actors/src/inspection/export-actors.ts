import { Buffer } from 'node:buffer';
import { ConfigurationError } from '@synod/core';
import { backupChunks } from '@synod/core/internal';
import { decodeEntry, timeOfEntry } from '../store/history-entry.js';
import { decodeChunk, type SnapshotChunk } from '../store/snapshot.js';
import { addressOf, describeMessage, describeState, statusOf, timeText } from './describe-stored.js';
import { toJsonValue } from './json-value.js';

const EXPORT_FORMAT = 1;
/** Matches the start of the first chunk of an `ActorStore`'s snapshot, which follows the snapshot header of its group. */
const STORE_HEADER = /^\d\["header",\[/;
const STORE_HEADER_BYTES = 16;

/** One line of an export. */
interface ExportRecord {
  readonly type: 'group' | 'actor' | 'history' | 'entry' | 'message' | 'timer' | 'task' | 'deadLetter' | 'end';
  readonly [field: string]: unknown;
}

function* recordsOf([table, rows]: SnapshotChunk, group: string): Generator<ExportRecord> {
  switch (table) {
    case 'header':
      return yield { type: 'group', group, format: EXPORT_FORMAT, time: timeText(rows[0]) };
    case 'actors':
      for (const [actor, , , state] of rows)
        if (state !== null) yield { type: 'actor', group, ...addressOf(actor), ...describeState(state) };
      return;
    case 'histories':
      for (const [actor, { name, first, next }, from, entries] of rows) {
        const history = { group, ...addressOf(actor), history: name };
        if (from === first) yield { type: 'history', ...history, first, next };
        for (const [offset, stored] of entries.entries()) {
          const entry = toJsonValue(decodeEntry(stored));
          yield { type: 'entry', ...history, number: from + offset, time: timeText(timeOfEntry(stored)), entry };
        }
      }
      return;
    case 'inboxes':
    case 'timers':
      for (const row of rows) {
        const report = describeMessage(row, statusOf(row));
        const type = report.kind === 'callback' ? 'message' : report.kind === 'internal' ? 'timer' : report.kind;
        yield { type, group, ...report };
      }
      return;
    case 'deadLetters':
      for (const row of rows) yield { type: 'deadLetter', group, ...describeMessage(row, 'dead') };
  }
}

/**
 * Streams the durable actors in a backup as batches of JSON records, with bounded memory. It reads the named groups, or all if `groups` is
 * empty. The record `end` follows only a complete backup. Throws the errors of `backupChunks`, or `ConfigurationError` (`UNKNOWN_GROUP`).
 */
export async function* exportActors(
  label: string,
  backup: AsyncIterable<Uint8Array>,
  groups: readonly string[],
): AsyncGenerator<readonly ExportRecord[]> {
  const found = new Set<string>();
  let records = 0;
  for await (const { group, index, piece } of backupChunks(label, backup)) {
    if (groups.length > 0 && !groups.includes(group)) continue;
    if (index === 1 && STORE_HEADER.test(Buffer.from(piece.subarray(0, STORE_HEADER_BYTES)).toString('latin1'))) found.add(group);
    if (!found.has(group)) continue;
    const batch = [...recordsOf(decodeChunk(piece), group)];
    records += batch.length;
    if (batch.length > 0) yield batch;
  }
  const missing = groups.find((group) => !found.has(group));
  if (found.size === 0 || missing !== undefined) {
    const subject = missing === undefined ? 'durable actors' : `durable actors named ${JSON.stringify(missing)}`;
    throw new ConfigurationError('UNKNOWN_GROUP', `${label} holds no ${subject}. Use a backup that includes their group`);
  }
  yield [{ type: 'end', records }];
}
