import { blake3 } from '@noble/hashes/blake3.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { ByteReader, ByteWriter } from '../../encoding/byte-reader-writer.js';
import { concatBytes } from '../../encoding/concat-bytes.js';
import { ascii, f64, structure } from '../../encoding/field-codecs.js';
import { ConfigurationError } from '../../errors.js';
import { canonicalText, IDEMPOTENCY_DEFAULTS, MAX_IDEMPOTENCY_RETENTION_MS } from './key-rules.js';

/** The options of `replicated` and `state` for idempotency keys. A command carries those of its caller's program. */
export interface IdempotencyOptions {
  /** Time in ms of log time for which the outcome of a command with an `idempotencyKey` is kept. Default: one hour. */
  readonly idempotencyRetention?: number | undefined;
  /** Size in bytes of the kept outcomes, from which new keys are refused. Default: 256 MiB. */
  readonly maxIdempotencyBytes?: number | undefined;
}

/** An idempotency key, as it precedes its command in the log. This encoding is persisted. */
export interface CommandKey {
  /** A digest of the partition, the command's name and the caller's key. */
  readonly id: string;
  readonly argsDigest: string;
  readonly retentionMs: number;
  readonly maxBytes: number;
}

/** The outcome of a command with an idempotency key. Snapshots hold these records. */
export interface CommandRecord {
  readonly id: string;
  readonly argsDigest: string;
  readonly expiresAt: number;
  /** The output of `encodeOutcomes`, or of `encodeThrown` if the command threw. */
  readonly outcome: Uint8Array;
  readonly threw: boolean;
}

/** How a command codec carries idempotency keys. Its `decode` skips them. */
export interface KeyedCodec {
  encode(command: unknown, key: string, maxBytes: number, partition?: number): Uint8Array;
  /** Returns the key of each command of a batch, or undefined if none has one. */
  keysIn(batch: Uint8Array): readonly (CommandKey | undefined)[] | undefined;
}

/** The start of a command with a key. It is no MessagePack, so earlier releases refuse the batch. */
const KEY_MARK = Uint8Array.of(0xc1, 0xc1);
const DIGEST_BYTES = 16;

const keyField = structure<CommandKey>({ id: ascii, argsDigest: ascii, retentionMs: f64, maxBytes: f64 });

const digestOf = (text: string): string => blake3(utf8ToBytes(text), { dkLen: DIGEST_BYTES }).toHex();

export const isKeyed = (command: Uint8Array): boolean => command[0] === KEY_MARK[0] && command[1] === KEY_MARK[1];

/** Splits the output of `keyedEncoder`. Throws `MalformedError`. */
export const readKeyed = (bytes: Uint8Array): { readonly key: CommandKey; readonly command: Uint8Array } => {
  const reader = new ByteReader(bytes.subarray(KEY_MARK.length));
  return { key: keyField.read(reader), command: reader.peek() };
};

const limitOf = (options: IdempotencyOptions, name: keyof IdempotencyOptions, max: number): number => {
  const limit = options[name] ?? IDEMPOTENCY_DEFAULTS[name];
  if (Number.isInteger(limit) && limit > 0 && limit <= max) return limit;
  throw new ConfigurationError('BAD_OPTION', `${name} is ${String(limit)}; expected an integer from 1 to ${max}`);
};

/** Returns `KeyedCodec.encode` for a value. `nameOf` returns the name of a command, if it has one. Throws `ConfigurationError` (`BAD_OPTION`). */
export const keyedEncoder = (
  codec: { encode(command: unknown, maxBytes?: number): Uint8Array; decode(bytes: Uint8Array): unknown },
  options: IdempotencyOptions,
  nameOf: (command: unknown) => unknown,
): KeyedCodec['encode'] => {
  const retentionMs = limitOf(options, 'idempotencyRetention', MAX_IDEMPOTENCY_RETENTION_MS);
  const maxBytes = limitOf(options, 'maxIdempotencyBytes', Number.MAX_SAFE_INTEGER);
  return (command, callerKey, maxCommandBytes, partition) => {
    const bytes = codec.encode(command, maxCommandBytes);
    const id = digestOf(JSON.stringify([partition, nameOf(command), callerKey]));
    const key = { id, argsDigest: digestOf(canonicalText(codec.decode(bytes), (part) => part.toHex())), retentionMs, maxBytes };
    const writer = new ByteWriter(keyField.size(key));
    keyField.write(key, writer);
    return concatBytes([KEY_MARK, writer.bytes, bytes]);
  };
};
