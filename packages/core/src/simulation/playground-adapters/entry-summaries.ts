import type { TracedEvent } from '../../actor/tracer.js';
import { msgpack } from '../../replication/codec.js';
import { describeMembers } from '../../replication/log/describe-members.js';
import { type Entry, EntryType } from '../../replication/log/entry.js';
import type { Cell } from './protocol-adapter.js';

const commands = msgpack<unknown>();

/** Formats a decoded command for display as its values, separated by spaces and without field names. */
const summarizeValues = (command: unknown): string =>
  typeof command === 'object' && command !== null ? Object.values(command).map(summarizeValues).join(' ') : String(command);

/**
 * Summarizes the commands that `read` decodes from `bytes`. Falls back to the byte count, because a state machine may use a custom codec.
 */
const summarizeOrSize = (bytes: Uint8Array, read: () => readonly unknown[]): string => {
  try {
    return read().map(summarizeValues).join(', ');
  } catch {
    return `${bytes.length} bytes`;
  }
};

/** Summarizes an encoded command in a few words. */
export const summarizeCommand = (payload: Uint8Array): string => summarizeOrSize(payload, () => [commands.decode(payload)]);

const textOf = (entry: Entry): string => {
  const { type, payload } = entry;
  if (type === EntryType.Noop) return 'no-op';
  if (type === EntryType.Tick) return 'tick';
  if (type === EntryType.Open) return 'session';
  if (type === EntryType.Part) return 'part';
  if (type === EntryType.Barrier) return 'barrier';
  if (type === EntryType.Settled) return 'settled';
  if (type === EntryType.Members) return describeMembers(entry);
  if (payload.length === 0) return 'nothing';
  return summarizeOrSize(payload, () => commands.batch?.decodeAll(payload) ?? []);
};

interface WithEntries {
  readonly first?: number;
  readonly entries?: readonly Entry[];
  readonly slot?: number;
  readonly entry?: Entry;
}

/** Returns one playground display cell for each log entry in a trace event, with the entry's slot number and its text from `format`. */
export const slotsIn = (event: TracedEvent, format: (entry: Entry) => string = textOf): readonly Cell[] => {
  const { first, entries, slot, entry } = event as TracedEvent & WithEntries;
  if (entries !== undefined && first !== undefined) return entries.map((each, i) => ({ at: String(first + i), text: format(each) }));
  return entry !== undefined && slot !== undefined ? [{ at: String(slot), text: format(entry) }] : [];
};
