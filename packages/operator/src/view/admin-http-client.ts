import { type IncomingMessage, request } from 'node:http';
import { request as requestOverTls } from 'node:https';
import { isLoopback, oneLine } from '@synod/core/internal/text';
import type { PreSharedKey } from '../credentials.js';
import { offeredTokenOf } from '../local-token.js';
import { HANGS, NOTHING_LISTENS } from '../text/format.js';
import type { AdminAddress } from './admin-address.js';
import { CliError, ConnectionLostError, EXIT, failure, type PortState } from './cli-error.js';

/** Max time in ms to wait for a node to start responding to a request that it can answer immediately. */
const RESPONSE_TIMEOUT_MS = 3_000;

/**
 * Socket options that allow 1.5 s to connect to each IP address of a host. By default Node.js abandons each address, except the last, after
 * 250 ms, which is too short for a distant host.
 */
const CONNECT_OPTIONS = { autoSelectFamily: true, autoSelectFamilyAttemptTimeout: 1_500 } as const;

export interface AdminRequestOptions {
  readonly method?: 'GET' | 'POST';
  /** The request body. Bytes are sent unchanged, and any other value as JSON. */
  readonly body?: unknown;
  readonly token?: string | undefined;
  /** Max time in ms to wait for the response to start. Default: 3,000. */
  readonly within?: number;
  readonly signal?: AbortSignal;
}

/** The tokens that were read from the nodes' files. They spare later requests a refusal, during which a large body could be cut off. */
const localTokens = new WeakMap<AdminAddress, string>();

/**
 * Sends an HTTP request to a node's admin port, and resolves when the response headers arrive. With a secret it uses TLS. If the node has
 * none, the request is repeated without TLS, but only on loopback or with `SYNOD_INSECURE`. If a node on this machine asks for the token in
 * its data directory, the request is repeated with that. Throws `CliError` if the node is unreachable or rejects the credentials.
 */
export const sendRequest = async (address: AdminAddress, path: string, options: AdminRequestOptions = {}): Promise<IncomingMessage> => {
  try {
    return await sendWithFallback(address, path, { ...options, token: localTokens.get(address) ?? options.token });
  } catch (error) {
    if (!(error instanceof LocalTokenRequest)) throw error;
    localTokens.set(address, error.token);
    return sendOnce(address, path, { ...options, token: error.token }, undefined);
  }
};

const sendWithFallback = async (address: AdminAddress, path: string, options: AdminRequestOptions): Promise<IncomingMessage> => {
  const { credentials, host } = address;
  try {
    return await sendOnce(address, path, options, credentials?.keys[0]);
  } catch (error) {
    if (error instanceof NoTlsError && (credentials?.isInsecure || isLoopback(host))) return sendOnce(address, path, options, undefined);
    throw error;
  }
};

const sendOnce = (
  adminAddress: AdminAddress,
  path: string,
  { method = 'GET', body, token, within: timeoutMs = RESPONSE_TIMEOUT_MS, signal }: AdminRequestOptions,
  key: PreSharedKey | undefined,
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const { host, port, credentials } = adminAddress;
    const bearer = token ?? credentials?.plainReadToken;
    const headers = { ...(bearer !== undefined && { authorization: `Bearer ${bearer}` }), connection: 'close' };
    const options = { ...CONNECT_OPTIONS, host, port, path, method, headers, agent: false, ...(signal && { signal }) };
    const outgoing = key === undefined ? request(options) : requestOverTls({ ...options, ...tlsOptionsOf(key) });
    let isConnected = false;
    outgoing.once('socket', (socket) => {
      socket.once('connect', () => (isConnected = true));
      socket.once(key === undefined ? 'connect' : 'secureConnect', () => {
        // A port on loopback refuses other names, even if they resolve to it.
        if (isLoopback(socket.remoteAddress ?? '') && !isLoopback(host)) outgoing.setHeader('host', `localhost:${port}`);
        outgoing.end(body === undefined || body instanceof Uint8Array ? body : JSON.stringify(body));
      });
    });
    const timer = setTimeout(
      () => outgoing.destroy(isConnected ? new HungProcessError() : new Error(`timed out after ${timeoutMs / 1000} s`)),
      timeoutMs,
    );
    outgoing.once('response', (response) => {
      clearTimeout(timer);
      if (response.statusCode !== 401) return resolve(response);
      reject(unauthenticatedError(adminAddress, response, bearer));
      response.destroy();
    });
    outgoing.on('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(timer);
      reject(requestErrorOf(adminAddress, error));
    });
  });

const tlsOptionsOf = (key: PreSharedKey) =>
  ({
    minVersion: 'TLSv1.3',
    pskCallback: () => key,
    // Both apply only if the server presents a certificate, which does not prove that it has the secret.
    rejectUnauthorized: true,
    checkServerIdentity: () => new Error('the server presents a certificate, so it is not an operator port'),
  }) as const;

const notAllowed = ({ text }: AdminAddress, problem: string): CliError => failure(`the node at ${text} ${problem}`, 'NOT_ALLOWED');

const unauthenticatedError = (address: AdminAddress, response: IncomingMessage, bearer: string | undefined): CliError => {
  const offer = isLoopback(response.socket.remoteAddress ?? '') ? offeredTokenOf(response) : undefined;
  if (offer?.token !== undefined) return new LocalTokenRequest(address, offer.token);
  const problem = bearer === undefined ? 'requires a token' : 'rejected the token';
  const remedy =
    offer === undefined
      ? "pass its token with --token TOKEN, SYNOD_TOKEN or SYNOD_TOKEN_FILE, or the cluster's secret with SYNOD_SECRET"
      : `it has written one to ${oneLine(offer.file)}. Run this command as the node's user, on its machine and without a proxy, or pass that file with SYNOD_TOKEN_FILE`;
  return notAllowed(address, `${problem}: ${remedy}`);
};

/** The node has refused a request, and named a file from which this process has read its token. */
class LocalTokenRequest extends CliError {
  constructor(
    { text }: AdminAddress,
    readonly token: string,
  ) {
    super(EXIT.failure, `the node at ${text} has restarted with a new token; try again`, 'NOT_ALLOWED');
  }
}

/** The server has answered a TLS handshake in plain text, so the request was not sent. */
class NoTlsError extends CliError {
  constructor({ text }: AdminAddress) {
    super(
      EXIT.failure,
      `the node at ${text} does not accept TLS: it has no secret, or this is not its operator port. To reach it without encryption, set SYNOD_INSECURE=operator`,
      'NOT_ALLOWED',
    );
  }
}

/** The codes with which the versions of OpenSSL report a plain-text response. */
const NO_TLS_CODES = ['ERR_SSL_WRONG_VERSION_NUMBER', 'ERR_SSL_PACKET_LENGTH_TOO_LONG'];

const requestErrorOf = (address: AdminAddress, error: NodeJS.ErrnoException): CliError => {
  const { code = '' } = error;
  if (NO_TLS_CODES.includes(code)) return new NoTlsError(address);
  if (/^ERR_SSL_.*ALERT/.test(code))
    return notAllowed(address, 'rejected the secret: set SYNOD_SECRET to the value that the node has, and use its operator port');
  return new CliError(EXIT.noResponse, `no response from ${address.text}: ${describeError(error)}`, 'NOBODY_ANSWERS', portStateOf(error));
};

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
export async function* jsonLinesOf(adminAddress: AdminAddress, response: IncomingMessage): AsyncGenerator<unknown> {
  for await (const line of linesOf(response)) if (line !== '') yield parseResponse(adminAddress, line);
}

/** Yields the lines of a response, except an unfinished last one. */
export async function* linesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let partialLine = '';
  for await (const chunk of chunks) {
    const lines = (partialLine + decoder.decode(chunk, { stream: true })).split('\n');
    partialLine = lines.pop() as string;
    yield* lines;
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
    throw failure(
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
  if (error !== undefined) throw failure(error.message, error.code);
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
