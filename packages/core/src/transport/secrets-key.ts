/**
 * The key of the secrets with which a part admits callers, so that its node can revoke them. A transport has them in a property. A part
 * with another port binds a function that returns them.
 */
export const SECRETS: unique symbol = Symbol.for('@synod/core/secrets');
