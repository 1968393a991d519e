import { type Codec, isMsgpack } from '../codec.js';
import type { Outcome } from '../log/batch-encoding.js';
import { compatibleEncoding, decodeData, encodeCopy, PLAIN_BYTES } from './compatible-data-encoding.js';
import { isOrdinary, treeOf } from './lossless-encoding.js';
import type { ManagedState } from './managed-state.js';
import { plainCopy } from './plain-copy.js';
import type { NotPlainError } from './plain-data.js';
import { EXACT } from './value-codecs.js';

const utf8 = new TextEncoder();
const EMPTY_BYTES = new Uint8Array(0);

/**
 * Max number of nested values in a result that contains non-data, such as a function, for callers on other Synod releases to still get a
 * lossy encoding of the result's remaining data.
 */
const MAX_FALLBACK_PARTS = 10_000;

/** Lists the types that a result may contain, for the error message about a result that is not plain data. */
const ALLOWED_TYPES_HINT =
  'Allowed are all data: numbers, texts, dates, bigints, Map, Set, typed arrays, and arrays and objects of these. Answer what says the same, such as the message of an error';

const notDataMessage = (source: string, { found }: NotPlainError, consequence: string): string =>
  `${source} has an answer that is no data: answer${found}. ${ALLOWED_TYPES_HINT}. ${consequence}`;

/** The outcome that a caller on an older release sees if the result has only a lossless encoding, which that release cannot decode. */
const NEWER_ONLY: Outcome = {
  ok: false,
  bytes: utf8.encode('executed, but only newer versions of Synod can read the result'),
  withheld: true,
};

/** Returns true if the codec by itself delivers the result to callers unchanged, which is the common case. */
export const isPreservedByCodec = (codec: Codec<unknown>, result: unknown, rules: ResultRules = 'custom'): boolean =>
  !isMsgpack(codec) || isOrdinary(result, rules === 'value');

/**
 * How the results of a machine are encoded. A `value` sends only their lossless encoding, and converts instances below log format 12. The
 * callers of a `custom` machine may rely on the altered form that MessagePack gives a result.
 */
export type ResultRules = 'value' | 'legacy value' | 'custom';

export const resultRulesOf = (managed: ManagedState<unknown> | undefined): ResultRules =>
  managed === undefined ? 'custom' : managed.hasFormat12Types ? 'value' : 'legacy value';

/**
 * Builds a call's outcome from its result, adding a lossless encoding where MessagePack would alter the result. If the result is not plain
 * data, the error message says where it came from (`source`) and what follows from that (`consequence`).
 */
export const exactOutcome = (result: unknown, source: () => string, consequence: string, rules: ResultRules = 'custom'): Outcome => {
  const onlyExact = rules !== 'custom';
  const { copy, lost } = plainCopy(result, { legacy: rules === 'value' ? undefined : 'result' });
  if (lost !== undefined) {
    const noData = utf8.encode(notDataMessage(source(), lost, consequence));
    // Produce the lossy MessagePack fallback only for a result of bounded size. MessagePack repeats a shared object for each reference,
    // which could take too long.
    const bytes = !onlyExact && treeOf(copy).expanded <= MAX_FALLBACK_PARTS ? compatibleEncoding(result) : EMPTY_BYTES;
    return bytes.length === 0 ? withheld(noData) : { ok: true, bytes, noData };
  }
  const [bytes, exact] = encodeCopy(copy, onlyExact, rules === 'value');
  if (exact === undefined) return { ok: true, bytes };
  return bytes.length === 0 ? { ...NEWER_ONLY, exact } : { ok: true, bytes, exact };
};

const withheld = (reason: Uint8Array): Outcome => ({ ok: false, bytes: reason, withheld: true });

/**
 * Fits the outcome into `maxBytes` bytes, dropping the fallback encoding for other versions if necessary. Returns undefined if it is still too
 * large.
 */
export const outcomeWithin = (maxBytes: number, outcome: Outcome): Outcome | undefined => {
  if (sizeOfOutcome(outcome) <= maxBytes) return outcome;
  const { exact, noData } = outcome;
  const reduced =
    noData !== undefined ? withheld(noData) : exact !== undefined && exact !== PLAIN_BYTES ? { ...NEWER_ONLY, exact } : undefined;
  return reduced !== undefined && sizeOfOutcome(reduced) <= maxBytes ? reduced : undefined;
};

export const sizeOfOutcome = ({ bytes, exact, noData }: Outcome): number => bytes.length + ((exact ?? noData)?.length ?? 0);

/**
 * Adapts a call's outcome to the caller's result codec. Only a caller that uses `EXACT` gets the lossless encoding, or the error for a
 * result that is not plain data.
 */
export const outcomeFor = (codec: Codec<unknown>, outcome: Outcome): Outcome => {
  const { ok, bytes, exact, noData } = outcome;
  if (exact === undefined && noData === undefined) return outcome;
  if (codec !== EXACT) return ok ? { ok, bytes } : outcome;
  return noData === undefined ? outcome : withheld(noData);
};

/** Returns true if a call's outcome carries a result, in the ordinary encoding or only in the lossless one (`exact`). */
export const hasResult = ({ ok, exact }: Outcome): boolean => ok || exact !== undefined;

/** Decodes the result in an outcome. Throws if the bytes were not produced by `codec`. */
export const resultIn = <Result>({ bytes, exact }: Outcome, codec: Codec<Result>): Result =>
  exact === undefined ? codec.decode(bytes) : (decodeData([bytes, exact]) as Result);
