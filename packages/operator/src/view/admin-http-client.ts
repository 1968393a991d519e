import { type IncomingMessage, request } from 'node:http';
import { oneLine } from '@synod/core/text';
import { HANGS, NOTHING_LISTENS } from '../text/format.js';
import type { AdminAddress } from './admin-address.js';
import { CliError, ConnectionLostError, EXIT, type PortState } from './cli-error.js';

/** Max time in ms to wait for a node to start responding to a request that it can answer immediately. */
const RESPONSE_TIMEOUT_MS = 3_000;

/**
 * Socket options that allow 1.5 s to connect to each IP address of a host. By default Node.js abandons each address, except the last, after
 * 250 ms, which is too short for a distant host.
 */
const CONNECT_OPTIONS = { autoSelectFamily: true, autoSelectFamilyAttemptTimeout: 1_500 } as const;

/** Options of an HTTP request to a node. */
export interface AdminRequestOptions {
  readonly method?: 'GET' | 'POST';
  /** The request body. Bytes are sent unchanged, and any other value as JSON. */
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
  { method = 'GET', body, token, within: timeoutMs = RESPONSE_TIMEOUT_MS, signal }: AdminRequestOptions = {},
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const headers = { ...(token !== undefined && { authorization: `Bearer ${token}` }), connection: 'close' };
    const { host, port } = adminAddress;
    const outgoing = request({ ...CONNECT_OPTIONS, host, port, path, method, headers, agent: false, ...(signal && { signal }) });
    let isConnected = false;
    outgoing.once('socket', (socket) => {
      isConnected = !socket.connecting;
      socket.once('connect', () => (isConnected = true));
    });
    const timer = setTimeout(
      () => outgoing.destroy(isConnected ? new HungProcessError() : new Error(`timed out after ${timeoutMs / 1000} s`)),
      timeoutMs,
    );
    outgoing.once('response', (response) => {
      clearTimeout(timer);
      if (response.statusCode !== 401) return resolve(response);
      response.destroy();
      const problem = token === undefined ? 'requires a token' : 'rejected the token';
      reject(
        new CliError(
          EXIT.failure,
          `the node at ${adminAddress.text} ${problem}: pass its token with --token TOKEN, SYNOD_TOKEN or SYNOD_TOKEN_FILE`,
          'NOT_ALLOWED',
        ),
      );
    });
    outgoing.once('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(timer);
      reject(
        new CliError(
          EXIT.noResponse,
          `no response from ${adminAddress.text}: ${describeError(error)}`,
          'NOBODY_ANSWERS',
          portStateOf(error),
        ),
      );
    });
    outgoing.end(body === undefined || body instanceof Uint8Array ? body : JSON.stringify(body));
  });

class HungProcessError extends Error {
  override readonly message = HANGS;
}

const portStateOf = (error: NodeJS.ErrnoException): PortState | undefined => {
  if (error instanceof HungProcessError) return 'HUNG';
  return error.code === 'ECONNREFUSED' ? 'CLOSED' : undefined;
};

const describeError = ({ code, message }: NodeJS.ErrnoException): string =>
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

/** Reads a response body as a string. Rejects if it is longer than `maxChars` characters. */
export const textOf = async (response: IncomingMessage, maxChars = Number.POSITIVE_INFINITY): Promise<string> => {
  let text = '';
  response.setEncoding('utf8');
  for await (const chunk of response) {
    text += chunk;
    if (text.length > maxChars) throw new Error(`the answer is longer than ${maxChars} characters`);
  }
  return text;
};

/** Parses a node's streamed HTTP response, which has one JSON value per line, and yields each value as it arrives. */
export async function* linesOf(adminAddress: AdminAddress, response: IncomingMessage): AsyncGenerator<unknown> {
  let partialLine = '';
  response.setEncoding('utf8');
  for await (const chunk of response) {
    const lines = (partialLine + chunk).split('\n');
    partialLine = lines.pop() as string;
    for (const line of lines) if (line !== '') yield parseResponse(adminAddress, line);
  }
}

/** Parses a response body as JSON. If the node refused the request, throws `CliError` with the node's error. */
export const jsonFrom = async <Answer>(
  adminAddress: AdminAddress,
  response: IncomingMessage,
  idleTimeoutMs = RESPONSE_TIMEOUT_MS,
): Promise<Answer> => {
  response.setTimeout(idleTimeoutMs, () => response.destroy(new HungProcessError()));
  const text = await textOf(response).catch((error: NodeJS.ErrnoException) => {
    throw new ConnectionLostError(
      EXIT.failure,
      `the node at ${adminAddress.text} closed the connection during its response: ${describeError(error)}`,
      'NOBODY_ANSWERS',
      portStateOf(error),
    );
  });
  let value: unknown;
  try {
    value = parseResponse(adminAddress, text);
  } catch {
    throw new CliError(
      EXIT.failure,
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
  if (error !== undefined) throw new CliError(EXIT.failure, error.message, error.code);
};

/**
 * Parses JSON and, for terminal output, reduces every string in it to one line. A response is untrusted: it may contain strings from the
 * node's callers, or not come from a node at all.
 */
const parseResponse = ({ forPrograms }: AdminAddress, json: string): unknown => {
  const value: unknown = JSON.parse(json);
  return forPrograms ? value : sanitizeStrings(value);
};

const sanitizeStrings = (value: unknown): unknown => {
  if (typeof value === 'string') return oneLine(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(sanitizeStrings);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [oneLine(key), sanitizeStrings(part)]));
};
