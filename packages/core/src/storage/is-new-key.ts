/** The key of the internal method with which a restore inspects a storage without assigning it to a node. */
export const IS_NEW: unique symbol = Symbol.for('@synod/core/storage-is-new');
