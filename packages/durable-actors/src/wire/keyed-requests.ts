/**
 * A request carries its idempotency key as a prefix of its method. A host of release 0.8 or earlier would ignore a new field, and run the
 * call without its key. It has no such method, so it answers `unsupported` instead.
 */
import { type IdempotencyKey, KEY_DIGEST_CHARACTERS } from '../encoding/idempotency-key.js';
import type { CallRequest } from './packets.js';

const KEY_MARK = '\0key:';
const ID_END = KEY_MARK.length + KEY_DIGEST_CHARACTERS;
const PREFIX_END = ID_END + KEY_DIGEST_CHARACTERS;

export const keyedMethod = (method: string, { id, argsDigest }: IdempotencyKey): string => KEY_MARK + id + argsDigest + method;

export const isKeyed = ({ method }: Pick<CallRequest, 'method'>): boolean => method.startsWith(KEY_MARK);

export const keyOfRequest = ({ method }: CallRequest): IdempotencyKey => ({
  id: method.slice(KEY_MARK.length, ID_END),
  argsDigest: method.slice(ID_END, PREFIX_END),
});

export const withoutKey = (request: CallRequest): CallRequest => ({ ...request, method: request.method.slice(PREFIX_END) });
