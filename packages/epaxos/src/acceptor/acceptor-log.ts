import {
  type AdmissionState,
  ByteReader,
  ByteWriter,
  fields,
  noAdmission,
  type RecoveredRole,
  readAdmission,
  replayAdmission,
  sizeOfAdmission,
  writeAdmission,
} from '@synod/core/consensus';
import { recordOf, unknownRecord } from '@synod/core/internal';
import { commandField, withCopiedPayloads } from '../command.js';
import type { Prefixes } from '../instance-numbering.js';
import { STATUSES } from '../messages.js';
import { prefixesField } from '../wire.js';
import type { KeyClassAccesses } from './conflict-index.js';
import { type InstanceState, InstanceTable } from './instance-table.js';

export interface DurableState {
  readonly table: InstanceTable;
  readonly admission: AdmissionState;
}

/**
 * Record types, stored in the first byte of a record. Types 3, 4, 7 and 8 are taken by `VoterAdmission`, which tracks whether nodes may vote.
 */
const RecordKind = { Vote: 1, Head: 2, Promise: 5, Decided: 6, Classes: 9 } as const;

interface VoteRecord extends InstanceState {
  readonly instance: number;
}

const votedField = fields.structure<VoteRecord>({
  instance: fields.index,
  promised: fields.index,
  voted: fields.index,
  status: fields.oneOf(...STATUSES),
  command: commandField,
  dependencies: prefixesField,
  unchanged: fields.flag,
});
const promiseField = fields.structure<{ readonly instance: number; readonly ballot: number }>({
  instance: fields.index,
  ballot: fields.index,
});
const classesField = fields.list(
  fields.structure<KeyClassAccesses & { readonly name: number }>({
    name: fields.u32,
    commands: prefixesField as fields.Field<number[]>,
    queries: prefixesField as fields.Field<number[]>,
  }),
  12,
);

/** Encodes the full state of an instance as a record. */
export const voteRecord = (instance: number, state: InstanceState): Uint8Array =>
  recordOf(RecordKind.Vote, votedField, { instance, ...state });

export const promiseRecord = (instance: number, ballot: number): Uint8Array =>
  recordOf(RecordKind.Promise, promiseField, { instance, ballot });

/**
 * Encodes a storage record stating that the instance was decided with the value that this acceptor last voted for, without repeating that
 * value.
 */
export const decidedRecord = (instance: number): Uint8Array => recordOf(RecordKind.Decided, fields.index, instance);

/** Captures the acceptor's current state as a checkpoint. The chunks are encoded lazily, as they are pulled. */
export const checkpointOf = ({ table, admission }: DurableState): Iterable<Uint8Array> => {
  const head = new ByteWriter(1 + prefixesField.size(table.compacted) + sizeOfAdmission(admission));
  head.u8(RecordKind.Head);
  prefixesField.write(table.compacted, head);
  writeAdmission(admission, head);
  const classes = recordOf(
    RecordKind.Classes,
    classesField,
    Array.from(table.interference.classes, ([name, accesses]) => ({ name, ...accesses })),
  );
  const states = [...table.states];
  return {
    *[Symbol.iterator]() {
      yield head.bytes;
      yield classes;
      for (const [instance, state] of states) yield voteRecord(instance, state);
    },
  };
};

/** Infers the group's size from an acceptor's persisted data. Returns 1 if no record reveals it. */
export const inferGroupSize = ({ checkpoint = [], records }: RecoveredRole): number => {
  for (const bytes of [...checkpoint, ...records]) {
    const reader = new ByteReader(bytes);
    const kind = reader.u8();
    if (kind === RecordKind.Head) return prefixesField.read(reader).length;
    if (kind === RecordKind.Vote) return votedField.read(reader).dependencies.length;
  }
  return 1;
};

/**
 * Rebuilds an acceptor's state from its checkpoint and records. Throws `MalformedError` for data that no acceptor wrote, and `StorageError`
 * (`UNKNOWN_FORMAT`) for data from a newer version. Both stop the node.
 */
export const recoverState = ({ checkpoint = [], records }: RecoveredRole, members: number): DurableState => {
  const durableState: DurableState = { table: new InstanceTable(members), admission: noAdmission() };
  for (const bytes of checkpoint) replay(durableState, bytes);
  for (const bytes of records) replay(durableState, bytes);
  return durableState;
};

const replay = ({ table, admission }: DurableState, bytes: Uint8Array): void => {
  const reader = new ByteReader(bytes);
  const kind = reader.u8();
  switch (kind) {
    case RecordKind.Vote: {
      const { instance, ...state } = votedField.read(reader);
      return table.set(instance, { ...state, command: withCopiedPayloads(state.command) });
    }
    case RecordKind.Promise: {
      const { instance, ballot } = promiseField.read(reader);
      return table.promise(instance, ballot);
    }
    case RecordKind.Decided: {
      const instance = reader.index();
      return table.set(instance, { ...table.get(instance), status: 'committed' });
    }
    case RecordKind.Head:
      table.compact(prefixesField.read(reader) as Prefixes);
      return readAdmission(admission, reader);
    case RecordKind.Classes:
      for (const { name, ...accesses } of classesField.read(reader)) table.interference.restore(name, accesses);
      return;
    default:
      if (!replayAdmission(admission, kind, reader)) throw unknownRecord(kind);
  }
};
