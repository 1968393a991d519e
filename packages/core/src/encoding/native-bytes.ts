type View = (buffer: ArrayBufferLike, at: number, length: number) => Uint8Array;

const { Buffer } = globalThis as { readonly Buffer?: { readonly from: View } };

const view: View = Buffer === undefined ? (buffer, at, length) => new Uint8Array(buffer, at, length) : (...args) => Buffer.from(...args);

const prototype: unknown = Object.getPrototypeOf(view(new ArrayBuffer(0), 0, 0));

/** True if `bytes` has the platform's native class: `Buffer`, or `Uint8Array` where `Buffer` does not exist. */
export const areNative = (bytes: ArrayBufferView): boolean => Object.getPrototypeOf(bytes) === prototype;

/**
 * Returns a view of `bytes` with the native class: `Buffer`, or `Uint8Array` where `Buffer` does not exist. Decoders return slices of the
 * same class as their input, which would otherwise depend on its source: a socket, a disk, or this process.
 */
export const native = (bytes: Uint8Array): Uint8Array =>
  areNative(bytes) ? bytes : view(bytes.buffer, bytes.byteOffset, bytes.byteLength);
