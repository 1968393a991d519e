import type { Codec } from '../../replication/codec.js';
import { decodeCommands, encodeCommands } from '../../replication/log/batch-encoding.js';
import { decodeData } from '../../replication/values/compatible-data-encoding.js';
import { exactOutcome, isPreservedByCodec, type ResultRules } from '../../replication/values/lossless-results.js';
import type { CallOutcome } from './call-messages.js';

/**
 * Encodes the result of a command or query so that the caller decodes exactly the same value, as the log's data format guarantees from
 * version 8 on. A result that is not plain data yields an error with the path of the offending value.
 */
export const losslessCallOutcome = (type: 'command' | 'query', codec: Codec<unknown>, result: unknown, rules: ResultRules): CallOutcome => {
  if (isPreservedByCodec(codec, result, rules)) return { outcome: 'done', value: codec.encode(result).slice() };
  const effect = type === 'command' ? 'The command was executed' : 'Nothing was changed';
  const { ok, bytes, exact } = exactOutcome(result, () => `the ${type}`, effect, rules);
  if (exact !== undefined) return { outcome: 'exact', value: encodeCommands([ok ? bytes : new Uint8Array(0), exact]) };
  return { outcome: ok ? 'done' : type === 'command' ? 'withheld' : 'threw', value: bytes.slice() };
};

/** Decodes a call's result that was sent in the lossless encoding (outcome `exact`), because plain MessagePack would have altered it. */
export const losslessResultOf = (value: Uint8Array): unknown => decodeData(decodeCommands(value));
