import { OverloadedError } from '@synod/core';
import type { StatementRequest } from './compiled-statement.js';

/** Approximate memory in bytes of a pending statement, beyond its text and arguments. */
const STATEMENT_OVERHEAD_BYTES = 256;

/** Limits the total size of the statements of a client's pending calls, each of which holds a copy of its arguments. */
export class QueueBudget {
  #bytes = 0;

  constructor(
    private readonly kind: 'reads' | 'writes',
    private readonly maxBytes: () => number,
  ) {}

  /** Returns the bytes to `release` once the call has ended. Throws `OverloadedError` if they do not fit. A single call always fits. */
  reserve(requests: readonly StatementRequest[]): number {
    let bytes = 0;
    for (const { sql, values } of requests) bytes += STATEMENT_OVERHEAD_BYTES + sql.length + values.length;
    if (this.#bytes > 0 && this.#bytes + bytes > this.maxBytes())
      throw new OverloadedError(`${this.#bytes} bytes of ${this.kind} are already waiting on this node`);
    this.#bytes += bytes;
    return bytes;
  }

  release(bytes: number): void {
    this.#bytes -= bytes;
  }
}
