/** The header of a MessagePack array or map, with the number of items or pairs that follow. */
export type ContainerHeader = { readonly list: number } | { readonly map: number };

/** Encodes a scalar or a header in its shortest MessagePack form, as a latin1 string. */
export const encodeMsgpack = (value: string | number | boolean | null | ContainerHeader): string => {
  if (value === null) return '\xc0';
  if (typeof value === 'boolean') return value ? '\xc3' : '\xc2';
  if (typeof value === 'number') return packedNumber(value);
  if (typeof value === 'string') return (value.length < 32 ? bytes(0xa0 + value.length) : sized(value.length, 0xd9, 0xda, 0xdb)) + value;
  const [length, small, large] = 'list' in value ? [value.list, 0x90, 0xdc] : [value.map, 0x80, 0xde];
  return length < 16 ? bytes(small + length) : sized(length, undefined, large, large + 1);
};

const packedNumber = (value: number): string => {
  if (!Number.isInteger(value) || Math.abs(value) >= 2 ** 63) {
    const isSingle = Math.fround(value) === value;
    const buffer = Buffer.alloc(isSingle ? 4 : 8);
    if (isSingle) buffer.writeFloatBE(value);
    else buffer.writeDoubleBE(value);
    return bytes(isSingle ? 0xca : 0xcb) + buffer.toString('latin1');
  }
  if (value >= 0) {
    if (value < 128) return bytes(value);
    return value < 2 ** 32 ? sized(value, 0xcc, 0xcd, 0xce) : bytes(0xcf) + wide(BigInt(value));
  }
  if (value >= -32) return bytes(value + 256);
  if (value >= -128) return bytes(0xd0, value + 256);
  if (value >= -32768) return bytes(0xd1) + digits(value + 2 ** 16, 2);
  return value >= -(2 ** 31) ? bytes(0xd2) + digits(value + 2 ** 32, 4) : bytes(0xd3) + wide(BigInt(value));
};

const bytes = (...codes: readonly number[]): string => String.fromCharCode(...codes);

/** Encodes a number in one, two or four bytes, preceded by the tag for that width. */
const sized = (value: number, one: number | undefined, two: number, four: number): string => {
  if (one !== undefined && value < 256) return bytes(one, value);
  return value < 65_536 ? bytes(two) + digits(value, 2) : bytes(four) + digits(value, 4);
};

const digits = (value: number, count: number): string =>
  bytes(...Array.from({ length: count }, (_, i) => Math.floor(value / 256 ** (count - 1 - i)) % 256));

const wide = (value: bigint): string => {
  const buffer = Buffer.alloc(8);
  buffer.writeBigInt64BE(value);
  return buffer.toString('latin1');
};
