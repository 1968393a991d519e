import type { Subscriber } from 'rxjs';
import { sameBytes } from '../../../../encoding/byte-reader-writer.js';
import type { Codec } from '../../../../replication/codec.js';
import { decodeOutcomes, encodeOutcomes } from '../../../../replication/log/batch-encoding.js';
import { hasResult, outcomeFor, resultIn } from '../../../../replication/values/lossless-results.js';
import { resolveAs } from '../../../calls/call-completion.js';
import { failureError } from '../call-errors.js';

/** One subscription of `watch$`. */
export interface Watch {
  readonly subscriber: Subscriber<unknown>;
  /** The last result comes from a state that includes no slot from this one on. */
  position: number;
  /** The encoding of the last result. Comparing encodings works with every codec, even if the subscriber modifies the value. */
  last?: Uint8Array;
}

/** A query that a client watches. All its watches share one parked read. */
export class WatchedRead {
  readonly watches = new Set<Watch>();
  /** The last ordinary read saw all slots below this one. */
  readAt = 0;

  constructor(
    readonly id: number,
    readonly query: Uint8Array,
    private readonly codec: Codec<unknown>,
  ) {}

  /**
   * Emits an encoded outcome to the watches for which it is new. Its state includes all slots below `from`, and none from `to` on. A watch
   * that may have seen a later state skips it.
   */
  deliver(encoded: Uint8Array, from: number, to: number, watches: Iterable<Watch> = this.watches): void {
    const outcome = outcomeFor(this.codec, decodeOutcomes(encoded)[0]);
    if (!hasResult(outcome)) return this.fail(failureError(outcome, true, {}), from);
    // The encoding may be a view of a slab.
    const last = encodeOutcomes([outcome]).slice();
    // Most watches share their last result, which is then compared once.
    let [compared, isSame] = [undefined as Uint8Array | undefined, false];
    for (const watch of watches) {
      if (watch.position > from) continue;
      if (watch.last !== compared) [compared, isSame] = [watch.last, watch.last !== undefined && sameBytes(watch.last, last)];
      [watch.position, watch.last] = [to, last];
      if (isSame) continue;
      const settle = { resolve: (value: unknown) => watch.subscriber.next(value), reject: (error: Error) => watch.subscriber.error(error) };
      // A decoded value may be a view of its bytes, so each subscriber gets a copy.
      resolveAs(settle, () => resultIn(decodeOutcomes(new Uint8Array(last))[0], this.codec));
    }
  }

  /** Ends the watches that have seen no later state than the one, from slot `from` or later, in which the read has failed. */
  fail(error: unknown, from: number): void {
    for (const { subscriber, position } of [...this.watches]) if (position <= from) subscriber.error(error);
  }
}
