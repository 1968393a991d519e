import { UNDECODABLE_COMMAND } from '../status/legacy-message-parsing.js';
import type { CommandFailure } from './apply-errors.js';
import type { CapturedResults } from './captured-results.js';
import { withheldInPlaceOf } from './idempotency/keyed-outcomes.js';
import { encodeCombinedResults, encodeSeparateResults, type Outcome } from './log/batch-encoding.js';
import { indexesThatFit } from './select-by-size.js';
import { outcomeWithin, sizeOfOutcome } from './values/lossless-results.js';

const utf8 = new TextEncoder();

/**
 * The results of an undecodable batch. The wording is fixed, because a decoder's error message may differ between versions and results are
 * part of the replicated state.
 */
export const UNDECODABLE_RESULTS = encodeSeparateResults([{ ok: false, bytes: utf8.encode(UNDECODABLE_COMMAND) }]);

/** The commands of a batch that have no effect, by index, with the outcome to return to each caller. */
export type Refusals = ReadonlyMap<number, Outcome>;

/**
 * Encodes the results of a batch of `count` commands, or returns the first command whose result cannot be encoded. If they exceed
 * `maxBytes` together, those that `select` omits are withheld.
 */
export const encodeResults = (
  captured: CapturedResults,
  count: number,
  refusals: Refusals,
  maxBytes: number,
  select = indexesThatFit,
): Uint8Array | CommandFailure => {
  if (refusals.size === 0 && captured.canEncodeTogether) {
    try {
      const bytes = captured.encodeAll();
      if (bytes.length <= maxBytes) return encodeCombinedResults(bytes);
    } catch {
      // One of the batch's results cannot be encoded. Encode them one by one below, to find the command that returned it.
    }
  }
  const encoded: (Outcome | undefined)[] = [];
  for (let command = 0; command < count; command++) {
    try {
      encoded.push(refusals.has(command) ? undefined : captured.outcome(command));
    } catch (cause) {
      return { command, cause };
    }
  }
  const sizes = encoded.map((outcome) => (outcome === undefined ? 0 : sizeOfOutcome(outcome)));
  const fit = select(sizes, maxBytes);
  let left = maxBytes - sizes.reduce((sum, size, i) => (fit.has(i) ? sum + size : sum), 0);
  const outcomes = encoded.map((outcome, i) => {
    if (outcome === undefined) return refusals.get(i) as Outcome;
    if (fit.has(i)) return outcome;
    // An oversized result may still fit without its second, lossy encoding, which is included only for callers on other Synod releases.
    const reduced = outcomeWithin(left, outcome);
    if (reduced !== undefined) left -= sizeOfOutcome(reduced);
    return reduced ?? withheldInPlaceOf(outcome);
  });
  return encodeSeparateResults(outcomes);
};

/**
 * Rejects a promise returned by a command. Promises are not awaited, so each replica would run the continuation at a different time, and
 * the caller would get no result.
 */
export const refusePromise = (promise: Promise<unknown>): never => {
  // Ignore the outcome of the command's promise, because an unhandled rejection would terminate the process.
  promise.catch(() => {});
  throw new TypeError('it returned a Promise, which is never awaited. Do asynchronous work before submitting the command');
};
