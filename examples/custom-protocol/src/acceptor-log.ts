import {
  type AdmissionState,
  ByteReader,
  ByteWriter,
  MalformedError,
  NO_BALLOT,
  noAdmission,
  type RecoveredRole,
  readAdmission,
  replayAdmission,
  sizeOfAdmission,
  writeAdmission,
} from 'synod/core/consensus';
import { type Tagged, taggedField } from './messages.ts';

/** The durable state of an acceptor: the newest value that it received, and its admission records. */
export interface AcceptorState {
  held: Tagged;
  readonly admission: AdmissionState;
}

/** The first byte of a record. Admission records use 3, 4, 7 and 8. */
export const Kind = { Stored: 1, Head: 2 } as const;

export const storedRecord = (held: Tagged): Uint8Array => {
  const writer = new ByteWriter(1 + taggedField.size(held));
  writer.u8(Kind.Stored);
  taggedField.write(held, writer);
  return writer.bytes;
};

/** Encodes the whole state as one chunk. */
export const checkpointOf = ({ held, admission }: AcceptorState): Uint8Array => {
  const writer = new ByteWriter(1 + taggedField.size(held) + sizeOfAdmission(admission));
  writer.u8(Kind.Head);
  taggedField.write(held, writer);
  writeAdmission(admission, writer);
  return writer.bytes;
};

/** Rebuilds the state from persisted data. Throws `MalformedError` for an unknown record, which stops the node. */
export const recovered = ({ checkpoint = [], records }: RecoveredRole): AcceptorState => {
  const memory: AcceptorState = { held: { tag: NO_BALLOT, value: new Uint8Array(0) }, admission: noAdmission() };
  for (const bytes of [...checkpoint, ...records]) {
    const reader = new ByteReader(bytes);
    const kind = reader.u8();
    if (kind === Kind.Stored || kind === Kind.Head) memory.held = taggedField.read(reader);
    if (kind === Kind.Head) readAdmission(memory.admission, reader);
    else if (kind !== Kind.Stored && !replayAdmission(memory.admission, kind, reader))
      throw new MalformedError(`an acceptor's record has kind ${kind}`);
  }
  return memory;
};
