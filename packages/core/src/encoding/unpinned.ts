/** The size in bytes that a buffer may have in addition to twice its view, such as for the header of a frame. */
const MAX_EXCESS_BYTES = 256;

/** Returns `view`, or a copy if it would keep a much larger buffer in memory, such as a slab or a frame with other messages. */
export const unpinned = (view: Uint8Array, maxExcessBytes = MAX_EXCESS_BYTES): Uint8Array =>
  // Reading the `buffer` of a small array that owns it would move that off V8's heap. Such an array has no offset, unlike a decoded field.
  view.byteOffset > 0 && view.buffer.byteLength > 2 * view.length + maxExcessBytes ? new Uint8Array(view) : view;
