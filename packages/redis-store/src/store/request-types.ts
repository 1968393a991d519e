import type { ChunkedText } from './chunked-text.js';
import type { StoreCommand } from './command-definition.js';

/** One invocation of a Redis command: the command's definition and the client's arguments. */
export interface Call {
  readonly command: StoreCommand;
  readonly args: readonly string[];
  /** The number of the target database. Default: 0. */
  readonly database?: number;
  /** One long argument in a form that is cheaper to encode. It is used only for an element of `args` that equals its text. */
  readonly chunked?: ChunkedText;
}

/** A MULTI … EXEC transaction. Its calls run atomically, and its reply is one array. */
export interface Transaction {
  readonly transaction: readonly Call[];
}

/** One request from a client to the store: a command or a transaction. */
export type Request = Call | Transaction;

/** The pipelined requests of one connection, in order. They form one log command or one query. */
export type Requests = readonly Request[];
