import type { ByteReader, ByteWriter } from '../../encoding/bytes.js';
import { ascii, type Field, flag, list, structure, text, u32 } from '../../encoding/fields.js';
import { recordOf } from '../record.js';
import { appendEpoch, type DataEpoch, type DataEpochs, epochField, epochsField, NO_EPOCHS, trimEpochs } from './data-epochs.js';

/** The generation of a node's data, and the last epoch of its acceptor. */
export interface NodeRecord {
  readonly generation: string;
  readonly epoch: DataEpoch;
}

/** The state that an acceptor persists to decide which nodes may vote, including itself. */
export interface AdmissionState {
  /** This acceptor's own epochs, including the current one. */
  epochs: DataEpochs;
  /** This acceptor's records of the nodes that may vote or lead. */
  readonly enrolled: Map<string, NodeRecord>;
  /** True once every acceptor has recorded this node's generation. */
  formed: boolean;
  /** The `QuorumSystem.fingerprint` of the quorums under which this acceptor was formed, or '' until then. */
  quorums: string;
}

/** Returns the state of an acceptor that has never started. */
export const noAdmission = (): AdmissionState => ({ epochs: NO_EPOCHS, enrolled: new Map(), formed: false, quorums: '' });

/** The first byte of each admission record. An acceptor's own records use other values. */
const Kind = { Enrolled: 3, Formed: 4, Epoch: 7, OnlyLast: 8 } as const;

interface NamedNode extends NodeRecord {
  readonly node: string;
}

const namedNode = structure<NamedNode>({ node: ascii, generation: ascii, epoch: epochField });
const nodeOf = ({ node, generation, epoch }: NamedNode): [string, NodeRecord] => [node, { generation, epoch }];

/** Encodes a record of a node's generation and last epoch. */
export const enrolledRecord = (node: string, known: NodeRecord): Uint8Array => recordOf(Kind.Enrolled, namedNode, { node, ...known });

/** Encodes a record that this acceptor has started a new epoch. */
export const epochRecord = (nonce: number): Uint8Array => recordOf(Kind.Epoch, u32, nonce);

/** Encodes a record that this acceptor's epochs before the last may be dropped. */
export const trimEpochsRecord = (): Uint8Array => Uint8Array.of(Kind.OnlyLast);

/** Encodes a record that this acceptor was formed under the quorums with this fingerprint. */
export const formedRecord = (quorums: string): Uint8Array => recordOf(Kind.Formed, text, quorums);

/**
 * Applies a record to `state` and returns true if it is an admission record. Its first byte, `kind`, has already been read. Admission
 * records have the kinds 3, 4, 7 and 8, so an acceptor's own records must start with other bytes. Throws `MalformedError`.
 */
export const replayAdmission = (state: AdmissionState, kind: number, reader: ByteReader): boolean => {
  switch (kind) {
    case Kind.Enrolled:
      state.enrolled.set(...nodeOf(namedNode.read(reader)));
      return true;
    case Kind.Epoch:
      state.epochs = appendEpoch(state.epochs, reader.u32());
      return true;
    case Kind.OnlyLast:
      state.epochs = trimEpochs(state.epochs);
      return true;
    case Kind.Formed:
      state.formed = true;
      state.quorums = text.read(reader);
      return true;
    default:
      return false;
  }
};

const namedNodes = list(namedNode, 2);
const named = (enrolled: ReadonlyMap<string, NodeRecord>): NamedNode[] => Array.from(enrolled, ([node, known]) => ({ node, ...known }));

/** Codec for the whole admission state within an acceptor's checkpoint, which replaces the records. */
export const admissionField: Field<AdmissionState> = structure<AdmissionState>({
  formed: flag,
  quorums: text,
  epochs: epochsField,
  enrolled: {
    size: (enrolled) => namedNodes.size(named(enrolled)),
    write: (enrolled, writer) => namedNodes.write(named(enrolled), writer),
    read: (reader) => new Map(namedNodes.read(reader).map(nodeOf)),
  },
});

/** Returns the number of bytes that `writeAdmission` writes. */
export const sizeOfAdmission = (state: AdmissionState): number => admissionField.size(state);

/** Writes the admission state into an acceptor's checkpoint. */
export const writeAdmission = (state: AdmissionState, writer: ByteWriter): void => admissionField.write(state, writer);

/** Fills a fresh `state` from the output of `writeAdmission`. Throws `MalformedError`. */
export const readAdmission = (state: AdmissionState, reader: ByteReader): void => {
  Object.assign(state, admissionField.read(reader));
};
