/** The key of a transport's flush function. It is a symbol, because a user's transport may have a member of any name. */
export const FLUSH: unique symbol = Symbol.for('@synod/core/transport-flush');
