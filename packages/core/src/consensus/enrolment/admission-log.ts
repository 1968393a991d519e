import type { ByteReader, ByteWriter } from '../../encoding/byte-reader-writer.js';
import { ascii, type Field, flag, list, structure, text, u32 } from '../../encoding/field-codecs.js';
import { recordOf } from '../storage-records.js';
import { appendEpoch, type DataEpoch, type DataEpochs, epochField, epochsField, NO_EPOCHS, trimEpochs } from './data-epochs.js';

/**
 * What an acceptor records about a node, to detect a lost or rolled-back disk: the random id of the node's data directory (generation), and
 * the latest period of its data's history (epoch).
 */
export interface NodeRecord {
  readonly generation: string;
  readonly epoch: DataEpoch;
}

/** The state that an acceptor persists to decide which nodes may vote, including itself. */
export interface AdmissionState {
  /**
   * The periods (epochs) that this acceptor's data has gone through, including the current one. Other acceptors record them to detect a
   * rolled-back disk.
   */
  epochs: DataEpochs;
  /** This acceptor's records of the nodes that may vote or lead. */
  readonly enrolled: Map<string, NodeRecord>;
  /**
   * True once this node has been accepted as a voter for the first time: enough acceptors (all, at bootstrap) have recorded the id of its
   * data directory.
   */
  formed: boolean;
  /**
   * Identifies the quorum system (`QuorumSystem.fingerprint`) under which this acceptor first became a voter; '' until then. It is stored
   * so that a restart with different quorums can be refused. A log's acceptor also stores it if it was added later, and so is not `formed`.
   */
  quorums: string;
}

/** Returns the state of an acceptor that has never started. */
export const noAdmission = (): AdmissionState => ({ epochs: NO_EPOCHS, enrolled: new Map(), formed: false, quorums: '' });

/**
 * The first byte of each persisted record that changes the `AdmissionState`. An acceptor's other records, such as votes, use other values.
 */
const Kind = { DataDirectoryRecorded: 3, Formed: 4, Epoch: 7, OnlyLast: 8 } as const;

interface NamedNode extends NodeRecord {
  readonly node: string;
}

const namedNode = structure<NamedNode>({ node: ascii, generation: ascii, epoch: epochField });
const nodeOf = ({ node, generation, epoch }: NamedNode): [string, NodeRecord] => [node, { generation, epoch }];

/** Encodes the record of which data another node, or this one, runs on. */
export const enrolledRecord = (node: string, record: NodeRecord): Uint8Array =>
  recordOf(Kind.DataDirectoryRecorded, namedNode, { node, ...record });

/** Encodes the record that this acceptor has started a new `DataEpoch`. */
export const epochRecord = (nonce: number): Uint8Array => recordOf(Kind.Epoch, u32, nonce);

/** Encodes the record that all acceptors know this acceptor's latest epoch, so earlier epochs are dropped. */
export const trimEpochsRecord = (): Uint8Array => Uint8Array.of(Kind.OnlyLast);

/** Encodes the record that this acceptor has gained the right to vote for the first time, under the quorums with this fingerprint. */
export const formedRecord = (quorums: string): Uint8Array => recordOf(Kind.Formed, text, quorums);

/**
 * Applies a storage record to `state`, and returns true, if it is one of the records about which nodes may vote. Its first byte, `kind`,
 * has already been read. These records have the kinds 3, 4, 7 and 8, so an acceptor's own records must start with other bytes. Throws
 * `MalformedError`.
 */
export const replayAdmission = (state: AdmissionState, kind: number, reader: ByteReader): boolean => {
  switch (kind) {
    case Kind.DataDirectoryRecorded:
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
const toNamedNodes = (enrolled: ReadonlyMap<string, NodeRecord>): NamedNode[] =>
  Array.from(enrolled, ([node, record]) => ({ node, ...record }));

/** Codec for an acceptor's knowledge of which nodes may vote (`AdmissionState`), as stored in a checkpoint in place of the log records. */
export const admissionField: Field<AdmissionState> = structure<AdmissionState>({
  formed: flag,
  quorums: text,
  epochs: epochsField,
  enrolled: {
    size: (enrolled) => namedNodes.size(toNamedNodes(enrolled)),
    write: (enrolled, writer) => namedNodes.write(toNamedNodes(enrolled), writer),
    read: (reader) => new Map(namedNodes.read(reader).map(nodeOf)),
  },
});

/** Returns the number of bytes that `writeAdmission` writes. */
export const sizeOfAdmission = (state: AdmissionState): number => admissionField.size(state);

/** Writes an acceptor's knowledge of which nodes may vote (`AdmissionState`) into its checkpoint. */
export const writeAdmission = (state: AdmissionState, writer: ByteWriter): void => admissionField.write(state, writer);

/** Fills a fresh `state` from the output of `writeAdmission`. Throws `MalformedError`. */
export const readAdmission = (state: AdmissionState, reader: ByteReader): void => {
  Object.assign(state, admissionField.read(reader));
};
