import {
  type AdmissionState,
  ByteReader,
  ByteWriter,
  type FrozenLog,
  fields,
  type LogExecutor,
  MalformedError,
  noAdmission,
  type RecoveredRole,
  readAdmission,
  replayAdmission,
  sizeOfAdmission,
  writeAdmission,
} from '@synod/core/consensus';
import { recordOf, unknownRecord } from '@synod/core/internal';
import { type Command, commandField, commandsField, withCopiedPayloads } from '../command.js';
import { HashChainedLog } from './hash-chained-log.js';
import { ORDERS, type Order } from './log-merge.js';

/** An acceptor's view state: its promise, and its current view. */
export interface ViewState {
  /** The highest view promised. The acceptor enters no lower view. */
  readonly promised: number;
  readonly view: number;
  readonly order: Order;
  /** Length of the log with which the view started. */
  readonly began: number;
}

/**
 * The state of a new acceptor: it is in view 0, which starts with an empty log and takes commands in the order that the network delivers
 * them.
 */
const INITIAL_VIEW: ViewState = { promised: 0, view: 0, order: 'network', began: 0 };

export interface DurableState {
  place: ViewState;
  readonly history: HashChainedLog;
  readonly admission: AdmissionState;
}

/**
 * The types of the acceptor's storage records, stored in the first byte. Types 3, 4, 7 and 8 are taken by the records of `VoterAdmission`, which
 * tracks whether the acceptor may vote.
 */
const RecordKind = { Append: 1, Head: 2, Promise: 5, Replace: 6 } as const;

const viewStateField = fields.structure<ViewState>({
  promised: fields.index,
  view: fields.index,
  order: fields.oneOf(...ORDERS),
  began: fields.index,
});

interface ReplaceRecord {
  readonly place: ViewState;
  readonly keep: number;
  readonly commands: readonly Command[];
}
const replacedField = fields.structure<ReplaceRecord>({ place: viewStateField, keep: fields.index, commands: commandsField });

export const appendRecord = (command: Command): Uint8Array => recordOf(RecordKind.Append, commandField, command);
export const promiseRecord = (view: number): Uint8Array => recordOf(RecordKind.Promise, fields.index, view);
/** Encodes a record that truncates the log to its first `keep` commands, and appends `commands`. */
export const replaceRecord = (replaced: ReplaceRecord): Uint8Array => recordOf(RecordKind.Replace, replacedField, replaced);

/**
 * Encodes a checkpoint of the acceptor: its current durable state, followed by a snapshot of the state machine. The snapshot must contain
 * only chosen commands.
 */
export const checkpointOf = ({ place, history, admission }: DurableState, { length, pieces }: FrozenLog): Iterable<Uint8Array> => {
  const laterCommands = history.from(length);
  const head = new ByteWriter(1 + viewStateField.size(place) + sizeOfAdmission(admission) + commandsField.size(laterCommands));
  head.u8(RecordKind.Head);
  viewStateField.write(place, head);
  writeAdmission(admission, head);
  commandsField.write(laterCommands, head);
  return (function* () {
    yield head.bytes;
    yield* pieces;
  })();
};

/**
 * Rebuilds the durable state from the checkpoint and records, and restores the state machine from the checkpoint. Throws `MalformedError`
 * for data that no acceptor wrote, and `StorageError` (`UNKNOWN_FORMAT`) for data from a newer version; both stop the node.
 */
export const recoverState = ({ checkpoint = [], records }: RecoveredRole, executor: Pick<LogExecutor, 'restore'>): DurableState => {
  const durableState: DurableState = { place: INITIAL_VIEW, history: new HashChainedLog(), admission: noAdmission() };
  const pieces = checkpoint[Symbol.iterator]();
  const head = pieces.next();
  if (!head.done) {
    const reader = new ByteReader(head.value);
    if (reader.u8() !== RecordKind.Head) throw new MalformedError('a checkpoint does not start with its header record');
    durableState.place = viewStateField.read(reader);
    readAdmission(durableState.admission, reader);
    const laterCommands = commandsField.read(reader).map(withCopiedPayloads);
    const { length, hash } = executor.restore({ [Symbol.iterator]: () => pieces });
    durableState.history.reset(length, hash);
    for (const command of laterCommands) durableState.history.push(command);
  }
  for (const record of records) replay(durableState, record);
  return durableState;
};

const replay = (durableState: DurableState, bytes: Uint8Array): void => {
  const reader = new ByteReader(bytes);
  const kind = reader.u8();
  switch (kind) {
    case RecordKind.Append:
      return durableState.history.push(withCopiedPayloads(commandField.read(reader)));
    case RecordKind.Promise:
      durableState.place = { ...durableState.place, promised: reader.index() };
      return;
    case RecordKind.Replace: {
      const { place, keep, commands } = replacedField.read(reader);
      durableState.place = place;
      durableState.history.truncateFrom(keep);
      for (const command of commands) durableState.history.push(withCopiedPayloads(command));
      return;
    }
    default:
      if (!replayAdmission(durableState.admission, kind, reader)) throw unknownRecord(kind);
  }
};
