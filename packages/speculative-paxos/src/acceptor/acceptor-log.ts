import {
  type AdmissionState,
  ByteReader,
  ByteWriter,
  type FrozenLog,
  fields,
  MalformedError,
  noAdmission,
  type RecoveredRole,
  readAdmission,
  replayAdmission,
  sizeOfAdmission,
  unknownRecord,
  writeAdmission,
} from '@synod/core/consensus';
import { type Command, commandField, commandsField, kept } from '../command.js';
import type { Execution } from './execution.js';
import { History } from './history.js';
import { ORDERS, type Order } from './pick.js';

/** An acceptor's view state: its promise, and its current view. */
export interface Place {
  /** The highest view promised. The acceptor enters no lower view. */
  readonly promised: number;
  readonly view: number;
  readonly order: Order;
  /** Length of the log with which the view started. */
  readonly began: number;
}

/** The initial view, which starts with an empty log. */
const FIRST: Place = { promised: 0, view: 0, order: 'network', began: 0 };

/** The durable state of an acceptor. */
export interface Memory {
  place: Place;
  readonly history: History;
  readonly admission: AdmissionState;
}

/** Record types, stored in the first byte. Admission records use 3, 4, 7 and 8. */
const Kind = { Append: 1, Head: 2, Promise: 5, Replace: 6 } as const;

const placeField = fields.structure<Place>({
  promised: fields.index,
  view: fields.index,
  order: fields.oneOf(...ORDERS),
  began: fields.index,
});

interface Replaced {
  readonly place: Place;
  readonly keep: number;
  readonly commands: readonly Command[];
}
const replacedField = fields.structure<Replaced>({ place: placeField, keep: fields.index, commands: commandsField });

const recordOf = <T>(kind: number, field: fields.Field<T>, value: T): Uint8Array => {
  const writer = new ByteWriter(1 + field.size(value));
  writer.u8(kind);
  field.write(value, writer);
  return writer.bytes;
};

export const appendRecord = (command: Command): Uint8Array => recordOf(Kind.Append, commandField, command);
export const promiseRecord = (view: number): Uint8Array => recordOf(Kind.Promise, fields.index, view);
/** Encodes a record that truncates the log to its first `keep` commands, and appends `commands`. */
export const replaceRecord = (replaced: Replaced): Uint8Array => recordOf(Kind.Replace, replacedField, replaced);

/** Encodes a checkpoint of the acceptor's current durable state, with a frozen state machine whose log is chosen. */
export const checkpointOf = ({ place, history, admission }: Memory, { length, pieces }: FrozenLog): Iterable<Uint8Array> => {
  const later = history.from(length);
  const head = new ByteWriter(1 + placeField.size(place) + sizeOfAdmission(admission) + commandsField.size(later));
  head.u8(Kind.Head);
  placeField.write(place, head);
  writeAdmission(admission, head);
  commandsField.write(later, head);
  return (function* () {
    yield head.bytes;
    yield* pieces;
  })();
};

/**
 * Rebuilds the durable state from the checkpoint and records, and restores the state machine from the checkpoint. Throws `MalformedError`
 * for data that no acceptor wrote, and `StorageError` (`UNKNOWN_FORMAT`) for data from a newer version; both stop the node.
 */
export const recovered = ({ checkpoint = [], records }: RecoveredRole, execution: Pick<Execution, 'restore'>): Memory => {
  const memory: Memory = { place: FIRST, history: new History(), admission: noAdmission() };
  const pieces = checkpoint[Symbol.iterator]();
  const head = pieces.next();
  if (!head.done) {
    const reader = new ByteReader(head.value);
    if (reader.u8() !== Kind.Head) throw new MalformedError('a checkpoint begins otherwise');
    memory.place = placeField.read(reader);
    readAdmission(memory.admission, reader);
    const later = commandsField.read(reader).map(kept);
    const { length, hash } = execution.restore({ [Symbol.iterator]: () => pieces });
    memory.history.reset(length, hash);
    for (const command of later) memory.history.push(command);
  }
  for (const record of records) replay(memory, record);
  return memory;
};

const replay = (memory: Memory, bytes: Uint8Array): void => {
  const reader = new ByteReader(bytes);
  const kind = reader.u8();
  switch (kind) {
    case Kind.Append:
      return memory.history.push(kept(commandField.read(reader)));
    case Kind.Promise:
      memory.place = { ...memory.place, promised: reader.index() };
      return;
    case Kind.Replace: {
      const { place, keep, commands } = replacedField.read(reader);
      memory.place = place;
      memory.history.cut(keep);
      for (const command of commands) memory.history.push(kept(command));
      return;
    }
    default:
      if (!replayAdmission(memory.admission, kind, reader)) throw unknownRecord(kind);
  }
};
