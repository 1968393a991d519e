import { ByteReader } from '../../encoding/byte-reader-writer.js';
import { encodeField } from '../../encoding/field-bytes.js';
import { blob, flag, index, list, orNone, structure, u32 } from '../../encoding/field-codecs.js';
import type { MachineCall } from '../machine-call.js';

interface EncodedCall {
  readonly payload: Uint8Array | undefined;
  readonly version: number | undefined;
  readonly slot: number;
  readonly time: number;
  readonly skipped: readonly number[];
  readonly isExact: boolean;
}

const field = list(
  structure<EncodedCall>({
    payload: orNone(blob),
    version: orNone(u32),
    slot: index,
    time: index,
    skipped: list(u32, 4),
    isExact: flag,
  }),
  22,
);

/** Encodes state machine calls for a snapshot that consists of an earlier copy of the state plus the calls executed since. */
export const encodeCalls = (calls: readonly MachineCall[]): Uint8Array => {
  const written = calls.map(
    ({ payload, version, at, skipped, rules }): EncodedCall => ({
      payload,
      version,
      slot: at.index,
      time: at.time,
      skipped: [...(skipped ?? [])],
      isExact: rules === 'exact',
    }),
  );
  return encodeField(field, written);
};

/** Decodes the output of `encodeCalls`. Throws `MalformedError`. */
export const decodeCalls = (bytes: Uint8Array): readonly MachineCall[] =>
  field.read(new ByteReader(bytes)).map(({ payload, version, slot, time, skipped, isExact }) => ({
    payload: payload?.slice(),
    ...(version !== undefined && { version }),
    at: { index: slot, time },
    skipped: skipped.length === 0 ? undefined : new Set(skipped),
    rules: isExact ? 'exact' : 'as released',
  }));
