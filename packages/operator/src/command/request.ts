import { type IncomingMessage, request } from 'node:http';
import { oneLine } from '@synod/core/text';
import type { Place } from './place.js';
import { BrokenOff, EXIT, Problem } from './problem.js';
import { HANGS, NOTHING_LISTENS } from './words.js';

/** Max time in ms to wait for a node to start responding to a request that it can answer immediately. */
const PATIENCE = 3_000;

/** By default Node.js abandons each address of a host, except the last, after 250 ms. That is too short for a distant host. */
const FAR = { autoSelectFamily: true, autoSelectFamilyAttemptTimeout: 1_500 } as const;

/** Options of an HTTP request to a node. */
export interface Asked {
  readonly method?: 'GET' | 'POST';
  readonly body?: unknown;
  readonly token?: string | undefined;
  /** Max time in ms to wait for the response to start. Default: 3,000. */
  readonly within?: number;
  /** Aborts the request. */
  readonly signal?: AbortSignal;
}

/**
 * Sends an HTTP request to a node's admin port, and resolves when the response headers arrive. Throws `Problem` if the node is unreachable
 * or rejects the token.
 */
export const ask = (
  place: Place,
  path: string,
  { method = 'GET', body, token, within = PATIENCE, signal }: Asked = {},
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const headers = { ...(token !== undefined && { authorization: `Bearer ${token}` }), connection: 'close' };
    const { host, port } = place;
    const asked = request({ ...FAR, host, port, path, method, headers, agent: false, ...(signal && { signal }) });
    let isThere = false;
    asked.once('socket', (socket) => {
      isThere = !socket.connecting;
      socket.once('connect', () => (isThere = true));
    });
    const late = setTimeout(() => asked.destroy(new Error(isThere ? HANGS : `no answer came within ${within / 1000} s`)), within);
    asked.once('response', (answer) => {
      clearTimeout(late);
      if (answer.statusCode !== 401) return resolve(answer);
      answer.destroy();
      const what = token === undefined ? 'wants its token' : 'has another token';
      reject(
        new Problem(
          EXIT.wrong,
          `the node at ${place.text} ${what}: give that by --token TOKEN, SYNOD_TOKEN or SYNOD_TOKEN_FILE`,
          'NOT_ALLOWED',
        ),
      );
    });
    asked.once('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(late);
      reject(new Problem(EXIT.nobodyAnswers, `nobody answers at ${place.text}: ${wordingOf(error)}`, 'NOBODY_ANSWERS'));
    });
    asked.end(body === undefined ? undefined : JSON.stringify(body));
  });

const wordingOf = ({ code, message }: NodeJS.ErrnoException): string =>
  (code?.startsWith('HPE_') && NO_HTTP) || (code !== undefined && WORDS[code]) || message || code || 'for no known reason';

const NO_HTTP = 'what listens there speaks no HTTP, as ports for nodes and for Redis clients do; give the port of operator()';

const WORDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: NOTHING_LISTENS,
  ECONNRESET: 'the connection was ended',
  EHOSTUNREACH: 'there is no way to that host',
  ENETUNREACH: 'there is no way to that network',
  ENOTFOUND: 'no host has that name',
  EAI_AGAIN: 'the name of the host cannot be looked up now',
  ETIMEDOUT: 'no answer came',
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
export async function* linesOf(place: Place, answer: IncomingMessage): AsyncGenerator<unknown> {
  let rest = '';
  answer.setEncoding('utf8');
  for await (const chunk of answer) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() as string;
    for (const line of lines) if (line !== '') yield valueIn(place, line);
  }
}

/**
 * Parses a response body as JSON. If the node refused the request, throws `Problem` with the node's error. `silence` is the idle timeout in
 * ms.
 */
export const jsonFrom = async <Answer>(place: Place, answer: IncomingMessage, silence = PATIENCE): Promise<Answer> => {
  answer.setTimeout(silence, () => answer.destroy(new Error(HANGS)));
  const text = await textOf(answer).catch((error: NodeJS.ErrnoException) => {
    throw new BrokenOff(EXIT.wrong, `the node at ${place.text} broke off its answer: ${wordingOf(error)}`, 'NOBODY_ANSWERS');
  });
  let value: unknown;
  try {
    value = valueIn(place, text);
  } catch {
    throw new Problem(
      EXIT.wrong,
      `what answers at ${place.text} is no node of Synod, or an older one; give the port of its part operator()`,
      'NOT_A_NODE',
    );
  }
  refuseError(value);
  return value as Answer;
};

/** Throws `Problem` if `value` is a node's error response. */
export const refuseError = (value: unknown): void => {
  const { error } = value as { readonly error?: { readonly code: string; readonly message: string } };
  if (error !== undefined) throw new Problem(EXIT.wrong, error.message, error.code);
};

/**
 * Parses JSON and, for terminal output, reduces every string in it to one line. A response is untrusted: it may contain strings from the
 * node's callers, or not come from a node at all.
 */
const valueIn = ({ forPrograms }: Place, json: string): unknown => {
  const value: unknown = JSON.parse(json);
  return forPrograms ? value : inLines(value);
};

const inLines = (value: unknown): unknown => {
  if (typeof value === 'string') return oneLine(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(inLines);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [oneLine(key), inLines(part)]));
};
