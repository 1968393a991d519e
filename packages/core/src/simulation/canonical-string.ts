import type { StateMachine } from '../replication/state-machine.js';
import { Entries } from '../replication/values/entries.js';
import { isTemporal, textOfTemporal } from '../replication/values/temporal-values.js';
import { unwrapManagedState } from '../replication/versioned-machine.js';

/**
 * Returns a state machine's contents as a canonical string, so that equal strings mean equal states. For a value-based state, the order of
 * object keys is ignored, because not all protocols execute commands in the same order. For other machines, the string is the snapshot,
 * byte for byte.
 */
export const contentsOf = (machine: Pick<StateMachine, 'snapshot'>): string => {
  const managed = unwrapManagedState(machine);
  if (managed !== undefined) return textOf(managed.value);
  const decoder = new TextDecoder('latin1');
  return Array.from(machine.snapshot(), (chunk) => decoder.decode(chunk)).join('');
};

/** Formats plain data as a canonical string that does not depend on the order of object keys. */
export const textOf = (value: unknown): string => {
  if (typeof value === 'bigint') return `${value}n`;
  if (Object.is(value, -0)) return '-0';
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? String(value);
  if (value instanceof Date) return `Date ${value.getTime()}`;
  if (isTemporal(value)) return `${value[Symbol.toStringTag]} ${textOfTemporal(value)}`;
  if (ArrayBuffer.isView(value)) return `bytes ${new Uint8Array(value.buffer, value.byteOffset, value.byteLength).join(' ')}`;
  // Format a hole in a sparse array as an empty string, so that it differs from an `undefined` element.
  if (Array.isArray(value)) return `[${Array.from(value, (item, i) => (i in value ? textOf(item) : '')).join(',')}]`;
  if (value instanceof Set) return `Set {${[...value].map(textOf).sort().join(',')}}`;
  const entries = value instanceof Map || value instanceof Entries ? [...value] : Object.entries(value);
  return `{${entries
    .map(([key, part]) => `${textOf(key)}:${textOf(part)}`)
    .sort()
    .join(',')}}`;
};
