/** The rule that `isPlainName` checks, for error messages. */
export const PLAIN_NAME = '1 to 64 letters, digits, "-" and "_"';

/**
 * Returns true for a valid node or group name: 1 to 64 ASCII letters, digits, `-` and `_`. Transports also use it to validate names from
 * the wire.
 */
export const isPlainName = (name: string): boolean => /^[A-Za-z0-9_-]{1,64}$/.test(name);
