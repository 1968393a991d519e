import type { Settle } from '../../calls/settle.js';
import type { Operation } from '../operation.js';

/** The content of a register. `version` 0: it was never written. Versions repeat after old data directories are put back, so they are no fencing tokens. */
export interface Versioned<State = unknown> {
  readonly value: State | undefined;
  readonly version: number;
}

/** Pure functions, which run at the proposer of the caller's node and are never sent. */
export interface Closures {
  readonly change: (value: unknown, version: number) => unknown;
  readonly query: (value: unknown, version: number) => unknown;
}

/** The names of a registered change and query, with the encoded argument. The query '' answers with value and version. */
export interface Named {
  readonly change: string;
  readonly query: string;
  readonly argument: Uint8Array;
}

/** A call that waits. The client creates it, and gets the same object back with the outcome; it never leaves the node. */
export class Call {
  constructor(
    readonly key: string,
    readonly work: Closures | Named,
    /** On this node's clock. */
    readonly deadline: number,
    readonly settle: Settle,
    /** An earlier attempt to continue. */
    readonly operation?: Operation,
  ) {}
}

export const isNamed = (work: Closures | Named): work is Named => typeof work.change === 'string';
