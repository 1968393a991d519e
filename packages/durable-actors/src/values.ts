import { RefusedError } from '@synod/core';
import { losslessData } from '@synod/core/consensus';
import { type Binary, bytesOf, stringOf } from './binary.js';

/** Max encoded size of an actor's state, of the arguments of a call or message, and of a result. */
export const MAX_VALUE_BYTES = 128 * 1024;
/** Size at which encoding is abandoned, so that a huge sparse array cannot block the node. Below it, errors report the exact size. */
const MAX_ENCODED_BYTES = 64 * 1024 * 1024;

const CODECS = { state: losslessData('state'), arguments: losslessData('arguments'), result: losslessData('result') };

/** Encodes plain data. Throws `RefusedError`: `NOT_PLAIN_DATA` with the path, or `TOO_LARGE` with the size. */
export const encode = (subject: keyof typeof CODECS, value: unknown, maxBytes: number): Binary => {
  const bytes = CODECS[subject].encode(value, MAX_ENCODED_BYTES);
  const problem = findBehaviour(value);
  if (problem !== undefined)
    throw new RefusedError('NOT_PLAIN_DATA', `${subject}${problem}, which cannot be stored. Use plain objects, arrays, Map, Set and Date`);
  if (bytes.length > maxBytes)
    throw new RefusedError(
      'TOO_LARGE',
      `${subject} of ${bytes.length} bytes, but the limit is ${maxBytes}. Spread the data over more actors`,
    );
  return stringOf(bytes);
};

export const decode = (encoded: Binary): unknown => CODECS.state.decode(bytesOf(encoded));

export const isPlainObject = (value: unknown): value is Record<string, unknown> => {
  const prototype = typeof value === 'object' && value !== null ? Object.getPrototypeOf(value) : undefined;
  return prototype === Object.prototype || prototype === null;
};

/** Describes the first function or class instance in an acyclic value, with its path. The codec would silently drop their behaviour. */
const findBehaviour = (value: unknown): string | undefined => {
  if (typeof value === 'function') return ' is a function';
  if (typeof value !== 'object' || value === null) return undefined;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) {
      const problem = findBehaviour(value[i]);
      if (problem !== undefined) return `[${i}]${problem}`;
    }
    return undefined;
  }
  if (isPlainObject(value)) {
    for (const key in value) {
      const problem = findBehaviour(value[key]);
      if (problem !== undefined) return `.${key}${problem}`;
    }
    return undefined;
  }
  if (value instanceof Map || value instanceof Set) return findBehaviour([...value]);
  const isData = value instanceof Date || value instanceof ArrayBuffer || ArrayBuffer.isView(value);
  return isData ? undefined : ` is an instance of ${value.constructor?.name || 'a class'}`;
};
