import type { Outcome } from './batch.js';
import { type Codec, isMsgpack } from './codec.js';
import { copied, type NotPlainError } from './copied-data.js';
import { forEvery, PLAIN_BYTES, readData, writtenCopy } from './data-pieces.js';
import { isOrdinary, treeOf } from './exact-data.js';
import { EXACT } from './value-codecs.js';

const utf8 = new TextEncoder();
const NOTHING = new Uint8Array(0);

/** Parts of an answer that is no data, up to which others read what is left of it. */
const MOST_EXPANDED = 10_000;

/** What callers may be answered. */
const ALLOWED =
  'Allowed are all data: numbers, texts, dates, bigints, Map, Set, typed arrays, and arrays and objects of these. Answer what says the same, such as the message of an error';

const notDataMessage = (whose: string, { found }: NotPlainError, then: string): string =>
  `${whose} has an answer that is no data: answer${found}. ${ALLOWED}. ${then}`;

/** For versions that know no such data at all. */
const NEWER_ONLY: Outcome = {
  ok: false,
  bytes: utf8.encode('executed, but only newer versions of Synod can read the result'),
  withheld: true,
};

/** Whether callers get the result as it is by this codec alone. It is so for most. */
export const isToldByCodec = (codec: Codec<unknown>, result: unknown): boolean => !isMsgpack(codec) || isOrdinary(result);

/**
 * The outcome with a result that msgpack would change: other versions, and programs that may rely on it, read what msgpack makes of it. Functions beside
 * data are left out, as methods are. `whose`: what answered it, and `then` what became of that, if it is no data. With `onlyExact`, as
 * for values in format 8, no caller gets the changed result.
 */
export const exactOutcome = (result: unknown, whose: () => string, then: string, onlyExact = false): Outcome => {
  const { copy, lost } = copied(result, 'as it is', 'left out');
  if (lost !== undefined) {
    const noData = utf8.encode(notDataMessage(whose(), lost, then));
    // What contains the same part again and again would take for ever.
    const bytes = !onlyExact && treeOf(copy).expanded <= MOST_EXPANDED ? forEvery(result) : NOTHING;
    return bytes.length === 0 ? withheld(noData) : { ok: true, bytes, noData };
  }
  const [bytes, exact] = writtenCopy(copy, onlyExact);
  if (exact === undefined) return { ok: true, bytes };
  return bytes.length === 0 ? { ...NEWER_ONLY, exact } : { ok: true, bytes, exact };
};

const withheld = (reason: Uint8Array): Outcome => ({ ok: false, bytes: reason, withheld: true });

/** The outcome in at most so many bytes: if need be, without what others read. Undefined if that is not enough. */
export const outcomeWithin = (most: number, outcome: Outcome): Outcome | undefined => {
  if (sizeOfOutcome(outcome) <= most) return outcome;
  const { exact, noData } = outcome;
  const rest =
    noData !== undefined ? withheld(noData) : exact !== undefined && exact !== PLAIN_BYTES ? { ...NEWER_ONLY, exact } : undefined;
  return rest !== undefined && sizeOfOutcome(rest) <= most ? rest : undefined;
};

export const sizeOfOutcome = ({ bytes, exact, noData }: Outcome): number => bytes.length + ((exact ?? noData)?.length ?? 0);

/** The outcome for a caller who reads results by this codec. */
export const outcomeFor = (codec: Codec<unknown>, outcome: Outcome): Outcome => {
  const { ok, bytes, exact, noData } = outcome;
  if (exact === undefined && noData === undefined) return outcome;
  if (codec !== EXACT) return ok ? { ok, bytes } : outcome;
  return noData === undefined ? outcome : withheld(noData);
};

/** Whether an outcome tells a result. */
export const hasResult = ({ ok, exact }: Outcome): boolean => ok || exact !== undefined;

/** The result that it tells. Throws if the bytes were not made by this codec. */
export const resultIn = <Result>({ bytes, exact }: Outcome, codec: Codec<Result>): Result =>
  exact === undefined ? codec.decode(bytes) : (readData([bytes, exact]) as Result);
