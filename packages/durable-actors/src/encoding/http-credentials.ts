import { isPlainObject } from './plain-object.js';

const HEADER_NAMES = ['headers', 'rawHeaders', 'requestHeaders', 'responseHeaders'];
/** The objects that HTTP clients attach to their errors. `config` holds the options of axios. */
const REQUEST_NAMES = ['request', 'req', 'config'];
const RESPONSE_NAMES = ['response', 'res'];
const EXCHANGE_NAMES = [...REQUEST_NAMES, ...RESPONSE_NAMES, 'options'];
/** The AWS SDK attaches `$response` and `$responseBodyText`. */
const AWS_RESPONSE_PREFIX = '$response';
/** The only headers that leave a turn. */
const KEPT_HEADER = /^(retry-after|allow|x-request-id|(x-)?ratelimit(-(limit|remaining|reset|policy))?)$/i;
/** Matches the names of most HTTP headers, but few names of columns. */
const HTTP_HEADER_NAME = /-|^(host|accept|auth|authorization|authentication|cookie)$|(api_?key|token|secret)$/i;

/** Returns true for a property of an error that may hold credentials outside any headers. `options: ['S', 'M']` is the error's own data. */
export const isPartOfExchange = (error: object, name: string, value: unknown): boolean => {
  if (!EXCHANGE_NAMES.includes(name) || !isPlainObject(value)) return name.startsWith(AWS_RESPONSE_PREFIX);
  // A response without a request is the error's own body, as in NestJS, unless it has headers.
  return !RESPONSE_NAMES.includes(name) || hasRequest(error) || hasRequest(value);
};

const hasRequest = (owner: object): boolean =>
  REQUEST_NAMES.some((name) => typeof Object.getOwnPropertyDescriptor(owner, name)?.value === 'object');

/** Filters the headers within a property in place, and removes any request, response or options that have them. May return undefined. */
export const withoutCredentials = (name: string, data: unknown): unknown => {
  if (isHttpHeaders(name, data)) return keptHeadersOf(data);
  if (data instanceof Map || Array.isArray(data) || data instanceof Set) for (const item of data.values()) withoutCredentials('', item);
  if (!isPlainObject(data)) return data;
  const fields = Object.entries(data);
  if (EXCHANGE_NAMES.includes(name) && fields.some((field) => isHttpHeaders(...field))) return undefined;
  for (const [key, value] of fields) {
    data[key] = withoutCredentials(key, value);
    if (data[key] === undefined && value !== undefined) delete data[key];
  }
  return data;
};

const isHttpHeaders = (name: string, value: unknown): boolean =>
  HEADER_NAMES.includes(name) && !(name === 'headers' && isColumnList(value));

/** HTTP clients list headers as pairs, as lines with a colon, or as alternating names and values. */
const isColumnList = (value: unknown): boolean =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every((item) => typeof item === 'string' && !item.includes(':')) &&
  (value.length % 2 === 1 || !value.some((item, i) => i % 2 === 0 && HTTP_HEADER_NAME.test(item)));

const keptHeadersOf = (headers: unknown): unknown => {
  const entries = headers instanceof Map ? [...headers] : isPlainObject(headers) ? Object.entries(headers) : [];
  const kept = entries.filter(([name]) => KEPT_HEADER.test(name));
  if (kept.length === 0) return undefined;
  return headers instanceof Map ? new Map(kept) : Object.fromEntries(kept);
};
