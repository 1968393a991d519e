/** The key of the internal property with a storage's own directory, if it has one. */
export const DATA_DIRECTORY: unique symbol = Symbol.for('@synod/core/storage-data-directory');
