import { type IncomingMessage, request } from 'node:http';
import { oneLine } from '@synod/core/text';
import type { AdminAddress } from './admin-address.js';
import { CliError, ConnectionLostError, EXIT } from './cli-error.js';
import { HANGS, NOTHING_LISTENS } from './format.js';

/** Max time in ms to wait for a node to start responding to a request that it can answer immediately. */
const RESPONSE_TIMEOUT_MS = 3_000;

/** By default Node.js abandons each address of a host, except the last, after 250 ms. That is too short for a distant host. */
const CONNECT_OPTIONS = { autoSelectFamily: true, autoSelectFamilyAttemptTimeout: 1_500 } as const;

/** Options of an HTTP request to a node. */
export interface AdminRequestOptions {
  readonly method?: 'GET' | 'POST';
  /** Bytes are sent as they are, and any other value as JSON. */
  readonly body?: unknown;
  readonly token?: string | undefined;
  /** Max time in ms to wait for the response to start. Default: 3,000. */
  readonly within?: number;
  /** Aborts the request. */
  readonly signal?: AbortSignal;
}

/**
 * Sends an HTTP request to a node's admin port, and resolves when the response headers arrive. Throws `CliError` if the node is unreachable
 * or rejects the token.
 */
export const sendRequest = (
  adminAddress: AdminAddress,
  path: string,
  { method = 'GET', body, token, within = RESPONSE_TIMEOUT_MS, signal }: AdminRequestOptions = {},
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const headers = { ...(token !== undefined && { authorization: `Bearer ${token}` }), connection: 'close' };
    const { host, port } = adminAddress;
    const asked = request({ ...CONNECT_OPTIONS, host, port, path, method, headers, agent: false, ...(signal && { signal }) });
    let isThere = false;
    asked.once('socket', (socket) => {
      isThere = !socket.connecting;
      socket.once('connect', () => (isThere = true));
    });
    const late = setTimeout(() => asked.destroy(new Error(isThere ? HANGS : `timed out after ${within / 1000} s`)), within);
    asked.once('response', (answer) => {
      clearTimeout(late);
      if (answer.statusCode !== 401) return resolve(answer);
      answer.destroy();
      const what = token === undefined ? 'requires a token' : 'rejected the token';
      reject(
        new CliError(
          EXIT.wrong,
          `the node at ${adminAddress.text} ${what}: pass its token with --token TOKEN, SYNOD_TOKEN or SYNOD_TOKEN_FILE`,
          'NOT_ALLOWED',
        ),
      );
    });
    asked.once('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(late);
      reject(new CliError(EXIT.nobodyAnswers, `no response from ${adminAddress.text}: ${wordingOf(error)}`, 'NOBODY_ANSWERS'));
    });
    asked.end(body === undefined || body instanceof Uint8Array ? body : JSON.stringify(body));
  });

const wordingOf = ({ code, message }: NodeJS.ErrnoException): string =>
  (code?.startsWith('HPE_') && NO_HTTP) || (code !== undefined && REASONS_BY_CODE[code]) || message || code || 'unknown cause';

const NO_HTTP = 'the port does not speak HTTP, so it may be a peer or Redis port; use the port of operator()';

const REASONS_BY_CODE: Readonly<Record<string, string>> = {
  ECONNREFUSED: NOTHING_LISTENS,
  ECONNRESET: 'the connection was reset',
  EHOSTUNREACH: 'the host is unreachable',
  ENETUNREACH: 'the network is unreachable',
  ENOTFOUND: 'unknown host name',
  EAI_AGAIN: 'the host name lookup failed temporarily',
  ETIMEDOUT: 'the connection timed out',
};

/** Reads a response body as a string. Rejects if it is longer than `most` characters. */
export const textOf = async (answer: IncomingMessage, most = Number.POSITIVE_INFINITY): Promise<string> => {
  let text = '';
  answer.setEncoding('utf8');
  for await (const chunk of answer) {
    text += chunk;
    if (text.length > most) throw new Error(`the answer is longer than ${most} characters`);
  }
  return text;
};

/** Yields the values of a newline-delimited JSON response as they arrive. */
export async function* linesOf(adminAddress: AdminAddress, answer: IncomingMessage): AsyncGenerator<unknown> {
  let rest = '';
  answer.setEncoding('utf8');
  for await (const chunk of answer) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() as string;
    for (const line of lines) if (line !== '') yield valueIn(adminAddress, line);
  }
}

/**
 * Parses a response body as JSON. If the node refused the request, throws `CliError` with the node's error. `silence` is the idle timeout in
 * ms.
 */
export const jsonFrom = async <Answer>(
  adminAddress: AdminAddress,
  answer: IncomingMessage,
  silence = RESPONSE_TIMEOUT_MS,
): Promise<Answer> => {
  answer.setTimeout(silence, () => answer.destroy(new Error(HANGS)));
  const text = await textOf(answer).catch((error: NodeJS.ErrnoException) => {
    throw new ConnectionLostError(
      EXIT.wrong,
      `the node at ${adminAddress.text} closed the connection during its response: ${wordingOf(error)}`,
      'NOBODY_ANSWERS',
    );
  });
  let value: unknown;
  try {
    value = valueIn(adminAddress, text);
  } catch {
    throw new CliError(
      EXIT.wrong,
      `the server at ${adminAddress.text} is not a Synod node, or runs an older version; use the port of the node's operator() part`,
      'NOT_A_NODE',
    );
  }
  throwIfError(value);
  return value as Answer;
};

/** Throws `CliError` if `value` is a node's error response. */
export const throwIfError = (value: unknown): void => {
  const { error } = value as { readonly error?: { readonly code: string; readonly message: string } };
  if (error !== undefined) throw new CliError(EXIT.wrong, error.message, error.code);
};

/**
 * Parses JSON and, for terminal output, reduces every string in it to one line. A response is untrusted: it may contain strings from the
 * node's callers, or not come from a node at all.
 */
const valueIn = ({ forPrograms }: AdminAddress, json: string): unknown => {
  const value: unknown = JSON.parse(json);
  return forPrograms ? value : inLines(value);
};

const inLines = (value: unknown): unknown => {
  if (typeof value === 'string') return oneLine(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(inLines);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [oneLine(key), inLines(part)]));
};
