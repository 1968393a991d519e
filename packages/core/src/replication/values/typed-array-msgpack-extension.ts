import { addExtension } from 'msgpackr';
import { RefusedError } from '../../errors.js';
import { usesLegacyTypes } from './legacy-types.js';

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

const TypedArray = Object.getPrototypeOf(Uint8Array) as abstract new () => Uint8Array;
const SENDABLE_KINDS = new Set([Uint8Array, ...TYPED_ARRAY_CONSTRUCTORS.values()].map(({ name }) => name));

/** Returns the built-in class of a view of any realm. A subclass cannot override it. */
const kindOfView = (view: ArrayBufferView): string => Reflect.get(TypedArray.prototype, Symbol.toStringTag, view) ?? 'DataView';

/** Describes a view that MessagePack cannot encode, with the remedy. Returns undefined for any other object. */
export const describeUnsendable = (value: object): string | undefined =>
  usesLegacyTypes() || !ArrayBuffer.isView(value) || SENDABLE_KINDS.has(kindOfView(value))
    ? undefined
    : `a ${kindOfView(value)} (convert it to a Float32Array, or to a Uint8Array of its buffer)`;

/** msgpackr reserves `byteLength` bytes for such a view, and fills only `length`. The rest would hold bytes of earlier calls. */
const isPartlyWritten = (value: object): boolean =>
  ArrayBuffer.isView(value) && value instanceof TypedArray && !(value instanceof Uint8Array && value.byteLength === value.length);

/** In log formats up to 11, a view without a type number is `byteLength` bytes that start with the low byte of each element. */
const truncate = (view: Uint8Array): Uint8Array => {
  const problem = describeUnsendable(view);
  if (problem !== undefined) throw new RefusedError('NOT_PLAIN_DATA', `the data has ${problem}, which cannot be encoded`);
  const bytes = new Uint8Array(view.byteLength);
  bytes.set(view);
  return bytes;
};

const read = (bytes: Uint8Array): unknown => {
  const buffer = new Uint8Array(bytes.subarray(1)).buffer;
  const View = TYPED_ARRAY_CONSTRUCTORS.get(bytes[0] as number);
  return View === undefined ? buffer : new View(buffer);
};

/** Makes every `Packr` in this process write typed arrays with the `TYPED_ARRAY_EXTENSION` extension type. */
export const registerTypedArrays = (): void => {
  // Later extensions take precedence, so this one gets only the remaining views.
  addExtension({ Class: Object.defineProperty(class {}, Symbol.hasInstance, { value: isPartlyWritten }), write: truncate });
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
