import { type Codec, type CommandContext, msgpack, SynodError } from '@synod/core';
import type { Statement } from './driver-types.js';

/** The database handle that `write` and `read` functions receive. Prepared statements are cached, so prepare them where they are used. */
export interface Db {
  prepare<Parameters extends unknown[] = unknown[], Row = unknown>(sql: string): Statement<Parameters, Row>;
}

export type Write = (db: Db, argument: never, context: CommandContext) => unknown;
export type Read = (db: Db, argument: never) => unknown;

/** One version of a database: its schema, and its named write and read functions. */
export interface DatabaseDefinition {
  readonly version: number;
  /** SQL that creates the tables, or migrates the tables of the previous version. */
  readonly migrate: string;
  readonly write: Readonly<Record<string, Write>>;
  readonly read: Readonly<Record<string, Read>>;
}

/**
 * The definition of a database that is used only through SQL statements, without named read or write functions. It accepts a database of
 * any schema version.
 */
export const NO_FUNCTIONS: readonly [DatabaseDefinition] = [{ version: 1, migrate: '', write: {}, read: {} }];

export type NamedCall = readonly [name: string, argument?: unknown];

/** The outcome of a call to the database: its return value, or an error message and code. It is the same on every node. */
export type Reply = { readonly value: unknown } | { readonly refused: string; readonly code: string };

/** A call's `Reply` as bytes. It is encoded early, because the database also stores it for replay after a restart. */
export class EncodedReply {
  constructor(readonly bytes: Uint8Array) {}
}

const replies = msgpack<Reply>();

export const encodeReply = (reply: Reply): Uint8Array => replies.encode(reply);

export const replyCodec: Codec<EncodedReply | Reply> = {
  encode: (reply) => (reply instanceof EncodedReply ? reply.bytes : encodeReply(reply)),
  decode: (bytes) => replies.decode(bytes),
};

/**
 * The error for a statement or transaction that failed and had no effect. `code` is SQLite's error code, such as
 * `SQLITE_CONSTRAINT_UNIQUE`. If the function of a named write threw, it is the code of that error, or `THREW` if it has none.
 */
export class TransactionError extends SynodError {
  override readonly name = 'TransactionError';
}
