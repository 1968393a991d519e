import {
  type AdmissionMessage,
  type Ballot,
  ballotField,
  type CheckpointDurable,
  type DataDirectoryRecorded,
  enrolWire,
  fields,
  type RecordDataDirectory,
  type WireMessages,
} from 'synod/core/consensus';
import type { Call, Outcome } from './call.ts';

/** Orders writes: a counter, and a name that is unique to one incarnation of one node. Tags compare like ballots. */
export type Tag = Ballot;

/** A value and the tag under which it was written; `NO_BALLOT` and no bytes before the first write. */
export interface Tagged {
  readonly tag: Tag;
  readonly value: Uint8Array;
}

/** Asks acceptors for their value. `operation` identifies the request by incarnation and sequence number. */
export interface Query {
  readonly kind: 'query';
  readonly operation: string;
}

/** Asks acceptors to store a value, unless theirs is newer. */
export interface Store extends Tagged {
  readonly kind: 'store';
  readonly operation: string;
}

/** The reply to a query: the acceptor's current value. */
export interface Held extends Tagged {
  readonly kind: 'held';
  readonly operation: string;
}

/** The reply to a store: the acceptor holds that value or a newer one. */
export interface Stored {
  readonly kind: 'stored';
  readonly operation: string;
}

/** Local message from the client: a new call. */
export interface Submit {
  readonly kind: 'submit';
  readonly call: Call;
}

/** Local timer messages: resend to acceptors that have not replied, or time the call out. */
export interface Timer {
  readonly kind: 'resend' | 'timeout';
  readonly operation: string;
}

/** Local message to the client: the outcome of a call. */
export interface Settled {
  readonly kind: 'settled';
  readonly call: Call;
  readonly outcome: Outcome;
}

export type AcceptorMessage = Query | Store | AdmissionMessage | CheckpointDurable;
export type CoordinatorMessage = Held | Stored | Submit | Timer;
export type RegisterMessage = AcceptorMessage | CoordinatorMessage | Settled;

const tagged = { tag: ballotField, value: fields.blob };
const operation = fields.ascii;

/** The messages that each role accepts from other nodes. Local messages are not listed, so no frame can carry one. */
export const acceptorWire: WireMessages<Query | Store | RecordDataDirectory | DataDirectoryRecorded> = {
  query: fields.message<Query>('query', { operation }),
  store: fields.message<Store>('store', { operation, ...tagged }),
  ...enrolWire,
};

export const coordinatorWire: WireMessages<Held | Stored> = {
  held: fields.message<Held>('held', { operation, ...tagged }),
  stored: fields.message<Stored>('stored', { operation }),
};

/** Encodes the tag and the value in a stored record. */
export const taggedField: fields.Field<Tagged> = fields.structure<Tagged>(tagged);
