/** A request carries its idempotency key as a prefix of its method. */
import { DELETE_METHOD, EXPIRE_HISTORY_METHOD } from '../api/registered-class.js';
import { digestArguments, type IdempotencyKey, KEY_DIGEST_CHARACTERS } from '../encoding/idempotency-key.js';
import type { CallRequest } from './packets.js';

const KEY_MARK = '\0key:';
const ID_END = KEY_MARK.length + KEY_DIGEST_CHARACTERS;
const PREFIX_END = ID_END + KEY_DIGEST_CHARACTERS;
const DIGESTS = new RegExp(`^[\\w-]{${2 * KEY_DIGEST_CHARACTERS}}$`);
const NO_ARGUMENTS = '[]';

export const keyedMethod = (method: string, { id, argsDigest }: IdempotencyKey): string => KEY_MARK + id + argsDigest + method;

export const isKeyed = ({ method }: Pick<CallRequest, 'method'>): boolean => method.startsWith(KEY_MARK);

export const keyOfRequest = ({ method }: CallRequest): IdempotencyKey => ({
  id: method.slice(KEY_MARK.length, ID_END),
  argsDigest: method.slice(ID_END, PREFIX_END),
});

export const withoutKey = (request: CallRequest): CallRequest => ({ ...request, method: request.method.slice(PREFIX_END) });

/** Returns true if a request uses an internal name or mark as no method of a client does. */
export const misusesInternalName = (request: CallRequest): boolean => {
  const hasKey = isKeyed(request);
  if (hasKey && !DIGESTS.test(request.method.slice(KEY_MARK.length, PREFIX_END))) return true;
  const method = hasKey ? request.method.slice(PREFIX_END) : request.method;
  if (method !== DELETE_METHOD) return method === EXPIRE_HISTORY_METHOD;
  return request.args !== NO_ARGUMENTS || (hasKey && keyOfRequest(request).argsDigest !== digestArguments(NO_ARGUMENTS));
};
