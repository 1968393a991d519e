import { addExtension } from 'msgpackr';

/**
 * The MessagePack extension type that msgpackr uses for typed arrays when configured to. Without that configuration it writes garbage for
 * them, but it can always read this type.
 */
const TYPED_ARRAY_EXTENSION = 0x74;

/** Typed array constructors by their type number. `Uint8Array` is absent, because MessagePack has its own binary type for it. */
const TYPED_ARRAY_CONSTRUCTORS = new Map<number, new (buffer: ArrayBuffer) => ArrayBufferView>([
  [0, Int8Array],
  [2, Uint8ClampedArray],
  [3, Int16Array],
  [4, Uint16Array],
  [5, Int32Array],
  [6, Uint32Array],
  [7, Float32Array],
  [8, Float64Array],
  [9, BigInt64Array],
  [10, BigUint64Array],
  [17, DataView],
]);

const read = (bytes: Uint8Array): unknown => {
  const buffer = new Uint8Array(bytes.subarray(1)).buffer;
  const View = TYPED_ARRAY_CONSTRUCTORS.get(bytes[0] as number);
  return View === undefined ? buffer : new View(buffer);
};

/** Makes every `Packr` in this process write typed arrays with the `TYPED_ARRAY_EXTENSION` extension type. */
export const registerTypedArrays = (): void => {
  for (const [number, View] of TYPED_ARRAY_CONSTRUCTORS)
    addExtension({
      Class: View,
      type: TYPED_ARRAY_EXTENSION,
      pack({ buffer, byteOffset, byteLength }: ArrayBufferView) {
        const bytes = new Uint8Array(1 + byteLength);
        bytes[0] = number;
        bytes.set(new Uint8Array(buffer, byteOffset, byteLength), 1);
        return bytes;
      },
      unpack: read,
    });
};
