/** The key of the internal method that measures whether a checkpoint can be written without waiting for disk space. */
export const HAS_ROOM: unique symbol = Symbol.for('@synod/core/storage-has-room');
