import { ByteReader, ByteWriter } from '../../encoding/bytes.js';
import { blob, flag, index, list, orNone, structure, u32 } from '../../encoding/fields.js';
import type { MachineCall } from '../rollback-log.js';

interface EncodedCall {
  readonly payload: Uint8Array | undefined;
  readonly version: number | undefined;
  readonly slot: number;
  readonly time: number;
  readonly passedOver: readonly number[];
  readonly isExact: boolean;
}

const field = list(
  structure<EncodedCall>({
    payload: orNone(blob),
    version: orNone(u32),
    slot: index,
    time: index,
    passedOver: list(u32, 4),
    isExact: flag,
  }),
  22,
);

/** Encodes, for a snapshot, the calls that a state machine executed since the state with which the snapshot starts. */
export const encodeCalls = (calls: readonly MachineCall[]): Uint8Array => {
  const written = calls.map(
    ({ payload, version, at, passedOver, rules }): EncodedCall => ({
      payload,
      version,
      slot: at.index,
      time: at.time,
      passedOver: [...(passedOver ?? [])],
      isExact: rules === 'exact',
    }),
  );
  const writer = new ByteWriter(field.size(written));
  field.write(written, writer);
  return writer.bytes;
};

/** Decodes the output of `encodeCalls`. Throws `MalformedError`. */
export const decodeCalls = (bytes: Uint8Array): readonly MachineCall[] =>
  field.read(new ByteReader(bytes)).map(({ payload, version, slot, time, passedOver, isExact }) => ({
    payload: payload?.slice(),
    ...(version !== undefined && { version }),
    at: { index: slot, time },
    passedOver: passedOver.length === 0 ? undefined : new Set(passedOver),
    ...(isExact && { rules: 'exact' as const }),
  }));
