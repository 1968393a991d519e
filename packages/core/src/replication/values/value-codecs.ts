import { withFirstByte } from '../../encoding/concat-bytes.js';
import { type BatchCodec, type Codec, joinTrimmed, msgpack, TRIMMING_JOINS } from '../codec.js';
import { type IdempotencyOptions, isKeyed, type KeyedCodec, keyedEncoder, readKeyed } from '../idempotency/keyed-commands.js';
import { decodeCommands, encodeCommands } from '../log/batch-encoding.js';
import type { StateMachineCodecs } from '../state-machine.js';
import { dataOf, treeOf } from './lossless-encoding.js';
import { encodeFromAnyRealm } from './other-realms.js';
import { plainCopy } from './plain-copy.js';
import { checkSendable, plainData } from './plain-data-codec.js';
import { encodeSmall } from './small-value-encoder.js';

/*
 * The default codecs of `replicated` and `state`. Data that plain MessagePack preserves is encoded as that, which every release
 * reads. Other data is `TREE_MARK` followed by a lossless tree (`lossless-encoding.ts`). A batch that contains such a command is `TREE_MARK`
 * followed by the length-prefixed commands. No MessagePack value starts with that byte, so earlier releases reject both forms.
 */

const TREE_MARK = 0xc1;

const plain = msgpack<unknown>();
const plainBatch = plain.batch as BatchCodec<unknown>;

const isMarked = (bytes: Uint8Array): boolean => bytes[0] === TREE_MARK;

const withTreeMark = (bytes: Uint8Array): Uint8Array => withFirstByte(TREE_MARK, bytes);

/** Encodes data that plain MessagePack would alter, such as a `Map`: the byte `TREE_MARK`, followed by the data's lossless tree. */
const encodeTree = (data: unknown): Uint8Array => withTreeMark(plain.encode(treeOf(plainCopy(data).copy, true).root));

const decode = (bytes: Uint8Array): unknown => {
  if (!isMarked(bytes)) return plain.decode(bytes);
  return isKeyed(bytes) ? decode(readKeyed(bytes).command) : dataOf(plain.decode(bytes.subarray(1)));
};

const hasMarked = (encoded: readonly Uint8Array[]): boolean => {
  for (let i = 0; i < encoded.length; i++) if (isMarked(encoded[i]!)) return true;
  return false;
};

const join = (encoded: readonly Uint8Array[]): Uint8Array =>
  hasMarked(encoded) ? withTreeMark(encodeCommands(encoded)) : plainBatch.join(encoded);

TRIMMING_JOINS.set(join, (encoded, trailerBytes) => (hasMarked(encoded) ? undefined : joinTrimmed(encoded, trailerBytes)));

/** Returns a codec for commands or queries that refuses data it would alter. `subject` names the value in error messages. See `encodeSmall` for `isEnvelope`. */
export const argumentCodec = (subject: string, isEnvelope = false): Codec<unknown> => {
  const encode = (value: unknown, maxBytes?: number): Uint8Array =>
    encodeSmall(value, isEnvelope) ??
    (checkSendable(value, subject, maxBytes, 'exact') ? encodeTree(value) : encodeFromAnyRealm(plain, value));
  return {
    encode,
    decode,
    batch: {
      join,
      encodeAll: (values) => join(values.map((value) => encode(value))),
      decodeAll: (bytes) => (isMarked(bytes) ? decodeCommands(bytes.subarray(1)).map(decode) : plainBatch.decodeAll(bytes)),
    },
    olderLogs: {
      codec: plainData(subject, 'refused'),
      cannotHold: isMarked,
    },
  };
};

const keysIn: KeyedCodec['keysIn'] = (batch) => {
  if (!isMarked(batch)) return undefined;
  try {
    const keys = decodeCommands(batch.subarray(1)).map((command) => (isKeyed(command) ? readKeyed(command).key : undefined));
    return keys.some((key) => key !== undefined) ? keys : undefined;
  } catch {
    // `decodeAll` refuses such a batch.
    return undefined;
  }
};

/** Adds idempotency keys to the result of `argumentCodec`. `nameOf` returns the name of a command, if it has one. */
export const withKeys = (codec: Codec<unknown>, options: IdempotencyOptions, nameOf: (command: unknown) => unknown): Codec<unknown> => ({
  ...codec,
  keyed: { encode: keyedEncoder(codec, options, nameOf), keysIn },
});

/**
 * Returns a codec that preserves the types of `data-types.ts` exactly, and refuses other values as `plainData`
 * does. `subject` names the value in error messages.
 */
export const losslessData = (subject: string): Codec<unknown> => ({
  encode(value, maxBytes) {
    checkSendable(value, subject, maxBytes, 'exact');
    const { root, isPlain } = treeOf(plainCopy(value).copy, true);
    return isPlain === true ? plain.encode(root) : withTreeMark(plain.encode(root));
  },
  decode,
});

/** The result codec of values. Callers get lossless results even in log format 7, whose own encoding is lossy. (`lossless-results.ts`) */
export const EXACT: Codec<unknown> = { ...plain, decode };

/** The default codecs of `state`. */
export const VALUE_CODECS: StateMachineCodecs = {
  command: argumentCodec('command'),
  query: argumentCodec('query'),
  result: EXACT,
  answer: EXACT,
};

/** The default codecs of `replicated`, whose calls are arrays of a name and an argument. */
export const NAMED_CALL_CODECS: StateMachineCodecs = {
  ...VALUE_CODECS,
  command: argumentCodec('command', true),
  query: argumentCodec('query', true),
};
