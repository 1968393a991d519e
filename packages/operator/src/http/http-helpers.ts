import type { IncomingMessage, ServerResponse } from 'node:http';
import { SynodError } from '@synod/core';
import { unknownOptions } from '@synod/core/internal/text';

/** Max length of a request body, in characters. */
const MAX_BODY_CHARS = 64 * 1024;

/** An invalid request, with the HTTP status to respond with. */
export class BadRequest extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

export const text = (response: ServerResponse, status: number, body: string): void => {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', 'cache-control': 'no-store' }).end(`${body}\n`);
};

export const json = (response: ServerResponse, status: number, value: unknown): void => {
  response.writeHead(status, { 'content-type': 'application/json', 'cache-control': 'no-store' }).end(`${line(value)}\n`);
};

/** Serializes a value as one line of JSON. Non-finite numbers, such as an infinite deadline, become strings. */
export const line = (value: unknown): string =>
  JSON.stringify(value, (_, each: unknown) =>
    typeof each === 'number' && !Number.isFinite(each) ? String(each) : each instanceof Error ? errorBodyOf(each) : each,
  );

export interface ErrorBody {
  readonly code: string;
  readonly message: string;
}

export const errorBodyOf = (error: unknown): ErrorBody =>
  error instanceof SynodError
    ? { code: error.code, message: error.message }
    : { code: 'FAILED', message: error instanceof Error ? error.message : String(error) };

/** Parses the request body as a JSON object. Rejects fields that are not in `known`, so that a misspelled one is not silently ignored. */
export const fieldsOf = async (
  request: IncomingMessage,
  known: readonly string[],
  maxChars = MAX_BODY_CHARS,
): Promise<Readonly<Record<string, unknown>>> => {
  let body = '';
  request.setEncoding('utf8');
  for await (const chunk of request) {
    body += chunk;
    if (body.length > maxChars) throw new BadRequest(413, `the body is longer than ${maxChars} characters`);
  }
  let value: unknown;
  try {
    value = body.trim() === '' ? {} : JSON.parse(body);
  } catch {
    throw new BadRequest(400, 'the body is not JSON');
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new BadRequest(400, 'the body is not a JSON object');
  for (const unknown of unknownOptions(value, known))
    throw new BadRequest(400, `there is no field ${JSON.stringify(unknown)}; there are ${known.join(', ')}`);
  return value as Readonly<Record<string, unknown>>;
};

/** Returns an optional string field. Throws `BadRequest` if it has another type. */
export const stringField = (fields: Readonly<Record<string, unknown>>, name: string): string | undefined => {
  const value = fields[name];
  if (value === undefined || typeof value === 'string') return value;
  throw new BadRequest(400, `${name} must be a string`);
};

/** Returns an optional string array field. Throws `BadRequest` if it has another type. */
export const stringArrayField = (fields: Readonly<Record<string, unknown>>, name: string): readonly string[] | undefined => {
  const value = fields[name];
  if (value === undefined || (Array.isArray(value) && value.every((each) => typeof each === 'string')))
    return value as string[] | undefined;
  throw new BadRequest(400, `${name} must be a list of strings`);
};

/** Returns an optional field that maps names to string arrays. Throws `BadRequest` if it has another type. */
export const stringListsField = (
  fields: Readonly<Record<string, unknown>>,
  name: string,
): Readonly<Record<string, readonly string[]>> | undefined => {
  const value = fields[name];
  if (value === undefined) return undefined;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new BadRequest(400, `${name} must be an object`);
  const lists = value as Readonly<Record<string, unknown>>;
  return Object.fromEntries(Object.keys(lists).map((key) => [key, stringArrayField(lists, key) ?? []]));
};

/** Returns an optional positive number field. Throws `BadRequest` for any other value. */
export const numberField = (fields: Readonly<Record<string, unknown>>, name: string): number | undefined => {
  const value = fields[name];
  if (value === undefined || (typeof value === 'number' && value > 0)) return value;
  throw new BadRequest(400, `${name} must be a number above 0`);
};
