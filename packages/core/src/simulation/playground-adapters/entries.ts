import type { TracedEvent } from '../../actor/tracer.js';
import { msgpack } from '../../replication/codec.js';
import { describeMembers } from '../../replication/log/describe-members.js';
import { type Entry, EntryType } from '../../replication/log/entry.js';
import type { Cell } from './protocol-adapter.js';

const commands = msgpack<unknown>();

/** Summarizes a command by its values, without its field names. */
const wordsOf = (command: unknown): string =>
  typeof command === 'object' && command !== null ? Object.values(command).map(wordsOf).join(' ') : String(command);

/**
 * Summarizes the commands that `read` decodes from `bytes`. Falls back to the byte count, because a state machine may use a custom codec.
 */
const told = (bytes: Uint8Array, read: () => readonly unknown[]): string => {
  try {
    return read().map(wordsOf).join(', ');
  } catch {
    return `${bytes.length} bytes`;
  }
};

/** Summarizes an encoded command in a few words. */
export const summarizeCommand = (payload: Uint8Array): string => told(payload, () => [commands.decode(payload)]);

const textOf = (entry: Entry): string => {
  const { type, payload } = entry;
  if (type === EntryType.Noop) return 'no-op';
  if (type === EntryType.Tick) return 'tick';
  if (type === EntryType.Open) return 'session';
  if (type === EntryType.Barrier) return 'barrier';
  if (type === EntryType.Settled) return 'settled';
  if (type === EntryType.Members) return describeMembers(entry);
  if (payload.length === 0) return 'nothing';
  return told(payload, () => commands.batch?.decodeAll(payload) ?? []);
};

interface WithEntries {
  readonly first?: number;
  readonly entries?: readonly Entry[];
  readonly slot?: number;
  readonly entry?: Entry;
}

/** Returns a playground cell for each slot that an event names together with its entry. */
export const slotsIn = (event: TracedEvent, tell: (entry: Entry) => string = textOf): readonly Cell[] => {
  const { first, entries, slot, entry } = event as TracedEvent & WithEntries;
  if (entries !== undefined && first !== undefined) return entries.map((each, i) => ({ at: String(first + i), text: tell(each) }));
  return entry !== undefined && slot !== undefined ? [{ at: String(slot), text: tell(entry) }] : [];
};
