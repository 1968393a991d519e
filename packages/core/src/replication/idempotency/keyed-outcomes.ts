import { concatBytes } from '../../encoding/concat-bytes.js';
import { RefusedError } from '../../errors.js';
import { decodeOutcomes, encodeOutcomes, type Outcome, WITHHELD } from '../log/batch-encoding.js';
import { keyReusedError } from './key-rules.js';

/*
 * A command that does not run because of its idempotency key is refused as far as the log is concerned, so that change feeds skip it. The
 * reason is `MARK`, which is no UTF-8, and a code. A repetition's code is followed by the first outcome.
 */

const MARK = 0xc1;
const Reason = { Repeated: 0, Reused: 1, Full: 2 } as const;

const isMarked = ({ ok, bytes }: Outcome): boolean => !ok && bytes[0] === MARK;

export const KEY_REUSED: Outcome = { ok: false, bytes: Uint8Array.of(MARK, Reason.Reused) };
export const KEYS_FULL: Outcome = { ok: false, bytes: Uint8Array.of(MARK, Reason.Full) };

/** Returns the outcome of a repetition. `first` is the output of `encodeOutcomes` for the command that ran. */
export const repeatedOutcome = (first: Uint8Array): Outcome => ({
  ok: false,
  bytes: concatBytes([Uint8Array.of(MARK, Reason.Repeated), first]),
});

/** Returns the outcome to send if `outcome` does not fit in the reply. */
export const withheldInPlaceOf = (outcome: Outcome): Outcome => {
  if (!isMarked(outcome)) return outcome.threw ? outcome : WITHHELD;
  return outcome.bytes[1] === Reason.Repeated ? repeatedOutcome(encodeOutcomes([WITHHELD])) : outcome;
};

/** Returns what the caller of a command with a key receives: the outcome of the run that had the key, or a refusal. */
export const outcomeOfKeyed = (outcome: Outcome): Outcome | RefusedError => {
  if (!isMarked(outcome)) return outcome;
  if (outcome.bytes[1] === Reason.Repeated) return decodeOutcomes(outcome.bytes.subarray(2))[0];
  if (outcome.bytes[1] === Reason.Reused) return keyReusedError();
  return new RefusedError(
    'IDEMPOTENCY_KEYS_FULL',
    'the idempotency keys fill maxIdempotencyBytes; nothing happened. Raise that option of the value, or try again when keys have expired',
  );
};

export const keysUnsupportedError = (): RefusedError =>
  new RefusedError(
    'BAD_IDEMPOTENCY_KEY',
    'idempotencyKey needs a value of replicated(…) or state(…) with the default codecs, under multiPaxos() or fastPaxos(). After UNKNOWN_OUTCOME, call retry() of the error instead. Nothing was sent',
  );
