import { ConfigurationError } from '@synod/core';

/** Key length in bytes for AES-256. */
const KEY_BYTES = 32;
const MAX_KEY_NAME_CHARS = 64;

/** A key ring: keys of 32 random bytes, under names that you choose. Encrypted data records the name of its key. */
export interface Keys {
  /** The name of the key that encrypts new data. */
  readonly current: string;
  readonly keys: Readonly<Record<string, Uint8Array>>;
}

/** A key ring, or a function that returns one. A function is called repeatedly, so keys can be rotated while the node runs. */
export type KeySource = Keys | (() => Keys);

/** Resolves and validates a key source. Throws `ConfigurationError` (`BAD_KEYS`). */
export const keysOf = (source: KeySource): Keys => {
  const given = typeof source === 'function' ? source() : source;
  if (typeof given?.keys !== 'object' || given.keys === null)
    return refuse(`the keys are ${describeValue(given)}. Pass { current: 'NAME', keys: { NAME: … } }`);
  for (const [name, key] of Object.entries(given.keys)) {
    if (!/^[\x21-\x7e]+$/.test(name) || name.length > MAX_KEY_NAME_CHARS)
      refuse(`invalid key name ${JSON.stringify(name)}. Use 1 to ${MAX_KEY_NAME_CHARS} ASCII characters without spaces`);
    if (!(key instanceof Uint8Array))
      refuse(
        `key ${name} is ${describeValue(key)}; it must be ${KEY_BYTES} random bytes. To decode a string, use Buffer.from(text, 'base64')`,
      );
    if (key.length !== KEY_BYTES)
      refuse(`key ${name} has ${key.length} bytes; it must be ${KEY_BYTES} random bytes, such as randomBytes(${KEY_BYTES})`);
  }
  if (!Object.hasOwn(given.keys, given.current))
    refuse(
      `current is ${JSON.stringify(given.current)}. Set it to the name of the key that encrypts new data: ${Object.keys(given.keys).join(', ') || 'there is none yet'}`,
    );
  return given;
};

const describeValue = (given: unknown): string => {
  if (given === null || given === undefined) return String(given);
  if (typeof given !== 'object') return `a ${typeof given}`;
  return `an object with ${Object.keys(given).join(', ') || 'nothing in it'}`;
};

const refuse = (message: string): never => {
  throw new ConfigurationError('BAD_KEYS', message);
};
