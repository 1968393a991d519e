import type { Codec } from '@synod/core';
import { plainData } from '@synod/core/internal';

/*
 * SQL statements need log format 8, but the releases that introduced it did not pass the format to a state machine. Clients therefore
 * prefix commands with a byte that no MessagePack value starts with. Under an older format, every replica refuses such a command.
 */

const FORMAT_8_MARK = 0xc1;

export const isMarked = (bytes: Uint8Array): boolean => bytes[0] === FORMAT_8_MARK;

export const unmarked = (bytes: Uint8Array): Uint8Array => (isMarked(bytes) ? bytes.subarray(1) : bytes);

const marked = (bytes: Uint8Array): Uint8Array => {
  const result = new Uint8Array(1 + bytes.length);
  result[0] = FORMAT_8_MARK;
  result.set(bytes, 1);
  return result;
};

export const commandCodec = <Command extends object>(): Required<Pick<Codec<Command>, 'encode' | 'decode' | 'batch' | 'olderLogs'>> => {
  const plain = plainData<Command>('command');
  const batch = plain.batch as NonNullable<typeof plain.batch>;
  const encode = (command: Command, maxBytes?: number): Uint8Array => marked(plain.encode(command, maxBytes));
  const join = (encoded: readonly Uint8Array[]): Uint8Array =>
    encoded.some(isMarked) ? marked(batch.join(encoded.map(unmarked))) : batch.join(encoded);
  return {
    encode,
    decode: (bytes) => plain.decode(unmarked(bytes)),
    batch: {
      join,
      encodeAll: (commands) => join(commands.map((command) => encode(command))),
      decodeAll: (bytes) => batch.decodeAll(unmarked(bytes)),
    },
    olderLogs: {
      codec: plain as Codec<unknown>,
      cannotHold: isMarked,
    },
  };
};
