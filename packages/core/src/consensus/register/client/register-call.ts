import type { Settle } from '../../calls/call-completion.js';
import type { Operation } from '../operation.js';

/**
 * A register's value and version. Version 0 means that it was never written. Versions can repeat after old data directories are put back,
 * so they must not be used as fencing tokens.
 */
export interface Versioned<State = unknown> {
  readonly value: State | undefined;
  readonly version: number;
}

/** Pure functions that run at the proposer of the caller's node and are never sent to other nodes. */
export interface Closures {
  readonly change: (value: unknown, version: number) => unknown;
  readonly query: (value: unknown, version: number) => unknown;
}

/** The names of a registered change and query, with the encoded argument. The query '' returns the value and version. */
export interface NamedFunctions {
  readonly change: string;
  readonly query: string;
  readonly argument: Uint8Array;
}

/** A pending register call. The client creates it and gets the same object back with the outcome; it never leaves the node. */
export class RegisterCall {
  constructor(
    readonly key: string,
    readonly work: Closures | NamedFunctions,
    /** The call's deadline, on this node's clock. */
    readonly deadline: number,
    readonly settle: Settle,
    /** Set if this call is a retry after an unknown outcome: the original operation, which is resumed so that it cannot apply twice. */
    readonly operation?: Operation,
  ) {}
}

export const isNamed = (work: Closures | NamedFunctions): work is NamedFunctions => typeof work.change === 'string';
