import { type Codec, isMsgpack } from '../codec.js';
import type { Outcome } from '../log/batch.js';
import { compatibleEncoding, decodeData, encodeCopy, PLAIN_BYTES } from './data-chunks.js';
import { deepCopy, type NotPlainError } from './deep-copy.js';
import { isOrdinary, treeOf } from './lossless-encoding.js';
import { EXACT } from './value-codecs.js';

const utf8 = new TextEncoder();
const EMPTY_BYTES = new Uint8Array(0);

/** Max number of parts in a result that is not plain data, for which other versions still get a lossy encoding of its remaining data. */
const MAX_FALLBACK_PARTS = 10_000;

/** The part of the error message that lists the allowed result types. */
const ALLOWED_TYPES_HINT =
  'Allowed are all data: numbers, texts, dates, bigints, Map, Set, typed arrays, and arrays and objects of these. Answer what says the same, such as the message of an error';

const notDataMessage = (whose: string, { found }: NotPlainError, then: string): string =>
  `${whose} has an answer that is no data: answer${found}. ${ALLOWED_TYPES_HINT}. ${then}`;

/** The outcome seen by versions that cannot decode the result at all. */
const NEWER_ONLY: Outcome = {
  ok: false,
  bytes: utf8.encode('executed, but only newer versions of Synod can read the result'),
  withheld: true,
};

/** Returns true if the codec by itself delivers the result to callers unchanged, which is the common case. */
export const isPreservedByCodec = (codec: Codec<unknown>, result: unknown): boolean => !isMsgpack(codec) || isOrdinary(result);

/**
 * Encodes a result losslessly where MessagePack would alter it. Other versions, and programs that may rely on the altered form, read the
 * MessagePack encoding. Functions next to data properties are omitted, like methods. If the result is not plain data, the error message
 * names its source with `whose` and the consequence with `then`. With `onlyExact`, as for values in format 8, no caller gets the altered
 * result.
 */
export const exactOutcome = (result: unknown, whose: () => string, then: string, onlyExact = false): Outcome => {
  const { copy, lost } = deepCopy(result, 'as it is', 'left out');
  if (lost !== undefined) {
    const noData = utf8.encode(notDataMessage(whose(), lost, then));
    // Encoding a value with very many references to the same object would take too long.
    const bytes = !onlyExact && treeOf(copy).expanded <= MAX_FALLBACK_PARTS ? compatibleEncoding(result) : EMPTY_BYTES;
    return bytes.length === 0 ? withheld(noData) : { ok: true, bytes, noData };
  }
  const [bytes, exact] = encodeCopy(copy, onlyExact);
  if (exact === undefined) return { ok: true, bytes };
  return bytes.length === 0 ? { ...NEWER_ONLY, exact } : { ok: true, bytes, exact };
};

const withheld = (reason: Uint8Array): Outcome => ({ ok: false, bytes: reason, withheld: true });

/**
 * Fits the outcome into `most` bytes, dropping the fallback encoding for other versions if necessary. Returns undefined if it is still too
 * large.
 */
export const outcomeWithin = (most: number, outcome: Outcome): Outcome | undefined => {
  if (sizeOfOutcome(outcome) <= most) return outcome;
  const { exact, noData } = outcome;
  const rest =
    noData !== undefined ? withheld(noData) : exact !== undefined && exact !== PLAIN_BYTES ? { ...NEWER_ONLY, exact } : undefined;
  return rest !== undefined && sizeOfOutcome(rest) <= most ? rest : undefined;
};

export const sizeOfOutcome = ({ bytes, exact, noData }: Outcome): number => bytes.length + ((exact ?? noData)?.length ?? 0);

/** Returns the outcome as seen by a caller that decodes results with `codec`. */
export const outcomeFor = (codec: Codec<unknown>, outcome: Outcome): Outcome => {
  const { ok, bytes, exact, noData } = outcome;
  if (exact === undefined && noData === undefined) return outcome;
  if (codec !== EXACT) return ok ? { ok, bytes } : outcome;
  return noData === undefined ? outcome : withheld(noData);
};

/** Returns true if the outcome contains a result. */
export const hasResult = ({ ok, exact }: Outcome): boolean => ok || exact !== undefined;

/** Decodes the result in an outcome. Throws if the bytes were not produced by `codec`. */
export const resultIn = <Result>({ bytes, exact }: Outcome, codec: Codec<Result>): Result =>
  exact === undefined ? codec.decode(bytes) : (decodeData([bytes, exact]) as Result);
