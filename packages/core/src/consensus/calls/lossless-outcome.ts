import type { Codec } from '../../replication/codec.js';
import { decodeCommands, encodeCommands } from '../../replication/log/batch.js';
import { decodeData } from '../../replication/values/data-chunks.js';
import { exactOutcome, isPreservedByCodec } from '../../replication/values/lossless-results.js';
import type { CallOutcome } from './call.js';

/**
 * Builds the outcome that returns this result to the caller losslessly, as format 8 requires. A result that is not data is refused, with
 * the path of the offending value.
 */
export const losslessCallOutcome = (type: 'command' | 'query', codec: Codec<unknown>, result: unknown): CallOutcome => {
  if (isPreservedByCodec(codec, result)) return { outcome: 'done', value: codec.encode(result).slice() };
  const effect = type === 'command' ? 'The command was executed' : 'Nothing was changed';
  const { ok, bytes, exact } = exactOutcome(result, () => `the ${type}`, effect, true);
  if (exact !== undefined) return { outcome: 'exact', value: encodeCommands([ok ? bytes : new Uint8Array(0), exact]) };
  return { outcome: ok ? 'done' : type === 'command' ? 'withheld' : 'threw', value: bytes.slice() };
};

/** Decodes the value of an `exact` outcome. */
export const losslessResultOf = (value: Uint8Array): unknown => decodeData(decodeCommands(value));
