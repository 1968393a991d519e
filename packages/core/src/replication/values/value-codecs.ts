import { type BatchCodec, type Codec, msgpack } from '../codec.js';
import { decodeCommands, encodeCommands } from '../log/batch.js';
import type { StateMachineCodecs } from '../state-machine.js';
import { deepCopy } from './deep-copy.js';
import type { ApiStyle } from './initial-value.js';
import { dataOf, treeOf } from './lossless-encoding.js';
import { checkSendable, plainData } from './plain-data.js';
import { encodeSmall } from './small-values.js';

/*
 * The default codecs of `replicated` and `state`. Data without a `Map`, `Set` or lone surrogate is plain MessagePack, which every release
 * reads. Other data is `TREE_MARK` followed by a lossless tree (`lossless-encoding.ts`). A batch that contains such a command is `TREE_MARK`
 * followed by the length-prefixed commands. No MessagePack value starts with that byte, so earlier releases reject both forms.
 */

const TREE_MARK = 0xc1;

const plain = msgpack<unknown>();
const plainBatch = plain.batch as BatchCodec<unknown>;

const isMarked = (bytes: Uint8Array): boolean => bytes[0] === TREE_MARK;

const marked = (bytes: Uint8Array): Uint8Array => {
  const result = new Uint8Array(1 + bytes.length);
  result[0] = TREE_MARK;
  result.set(bytes, 1);
  return result;
};

/** Encodes data losslessly, in the form that this file's codecs decode. */
const encodeTree = (data: unknown): Uint8Array => marked(plain.encode(treeOf(deepCopy(data, 'as it is', 'left out').copy).root));

const decode = (bytes: Uint8Array): unknown => (isMarked(bytes) ? dataOf(plain.decode(bytes.subarray(1))) : plain.decode(bytes));

const join = (encoded: readonly Uint8Array[]): Uint8Array =>
  encoded.some(isMarked) ? marked(encodeCommands(encoded)) : plainBatch.join(encoded);

/** Returns a codec for commands or queries that refuses data it would alter. `what` names the value in error messages. */
export const argumentCodec = (what: string, apiStyle: ApiStyle): Codec<unknown> => {
  const encode = (value: unknown, most?: number): Uint8Array =>
    encodeSmall(value) ?? (checkSendable(value, what, most, 'exact') ? encodeTree(value) : plain.encode(value));
  return {
    encode,
    decode,
    batch: {
      join,
      encodeAll: (values) => join(values.map((value) => encode(value))),
      decodeAll: (bytes) => (isMarked(bytes) ? decodeCommands(bytes.subarray(1)).map(decode) : plainBatch.decodeAll(bytes)),
    },
    olderLogs: {
      codec: plainData(what, apiStyle === 'now' ? 'refused' : 'as objects'),
      cannotHold: isMarked,
      downgrade(bytes) {
        const value = decode(bytes);
        // Programs without `reads` could always send a `Map`, which arrived as an object.
        checkSendable(value, what, undefined, apiStyle === 'now' ? 'after upgrade' : 'maps as objects');
        return plain.encode(value);
      },
    },
  };
};

/** The result codec for programs with `reads`, whose callers get lossless results under format 7 too. (`lossless-results.ts`) */
export const EXACT: Codec<unknown> = { ...plain, decode };

const RESULTS: Codec<unknown> = { ...plain, decode };

const codecsFor = (apiStyle: ApiStyle, results: Codec<unknown>): StateMachineCodecs => ({
  command: argumentCodec('command', apiStyle),
  query: argumentCodec('query', apiStyle),
  result: results,
  answer: results,
});

/** The default codecs of `replicated` and `state`, by API style. */
export const VALUE_CODECS: Readonly<Record<ApiStyle, StateMachineCodecs>> = {
  now: codecsFor('now', EXACT),
  'as released': codecsFor('as released', RESULTS),
};
