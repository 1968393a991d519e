import { ByteReader, ByteWriter, sizeOfBlob } from '../../encoding/byte-reader-writer.js';

/**
 * The state that acceptors vote for: a value, with the versions of the changes that led to it. The proposer encodes it, and acceptors never
 * decode it. (Rystsov, CASPaxos §2.2; for the versions see `RULES.md` §3, "What a client may conclude")
 */
export interface RegisterState {
  /**
   * Identifies the change that produced this state: the ballot at which the change was proposed, as a number. It increases with every
   * change, and is never reused for a key, even after a deletion. 0 means never written.
   */
  readonly version: number;
  /** The encoded value; undefined if the register is empty, as in a tombstone. */
  readonly value: Uint8Array | undefined;
  /**
   * The versions of each proposer's last few changes to this register, ascending. A retry looks here to see whether it was already applied.
   */
  readonly applied: readonly number[];
}

/** The state of a key that was never written, or that was deleted. */
export const NO_STATE: RegisterState = Object.freeze({ version: 0, value: undefined, applied: Object.freeze([]) });

export const encodeState = ({ version, value, applied }: RegisterState): Uint8Array => {
  const writer = new ByteWriter(8 + 1 + (value === undefined ? 0 : sizeOfBlob(value)) + 4 + 8 * applied.length, true);
  writer.f64(version);
  writer.u8(value === undefined ? 0 : 1);
  if (value !== undefined) writer.blob(value);
  writer.u32(applied.length);
  for (const one of applied) writer.f64(one);
  return writer.bytes;
};

/** Decodes the output of `encodeState`. Empty input yields `NO_STATE`; any other invalid input throws `MalformedError`. */
export const decodeState = (bytes: Uint8Array): RegisterState => {
  if (bytes.length === 0) return NO_STATE;
  const reader = new ByteReader(bytes);
  const version = reader.index();
  const value = reader.u8() === 0 ? undefined : reader.blob();
  const applied = Array.from({ length: reader.count(8) }, () => reader.index());
  reader.end();
  return { version, value, applied };
};
