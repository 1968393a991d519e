/** The key of the internal method that measures whether a checkpoint can be written without waiting for disk space. */
export const HAS_ROOM: unique symbol = Symbol.for('@synod/core/storage-has-room');

/**
 * Marks the chunks of a checkpoint that is not worth a wait for disk space. If it turns out not to fit, as under a quota, the file storage
 * discards it, and rejects with `StoppedError` (`NO_SPACE`), which does not fail it. LevelDB finds a quota beforehand, in `HAS_ROOM`.
 */
export const IS_OPTIONAL: unique symbol = Symbol.for('@synod/core/checkpoint-is-optional');
