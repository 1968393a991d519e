import { timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { isLoopback, TOKEN_FILE } from '@synod/core/internal/text';
import type { Credentials } from '../credentials.js';

/**
 * Who may use a route. The secret and the token allow all of them. The other callers are:
 *
 * - `probe`: anyone.
 * - `public`: anyone beyond loopback, and otherwise as `read`.
 * - `read`: holders of the read-only token, and this machine. With `SYNOD_INSECURE`, also anyone beyond loopback.
 * - `action`: none. With `SYNOD_INSECURE`, programs on this machine, unless a token is set.
 */
export type AccessLevel = 'probe' | 'public' | 'read' | 'action';

/** The reason why a request is not authorized. */
export interface Refusal {
  readonly status: 401 | 403;
  readonly reason: string;
}

/** What the authorization of a request depends on, besides the request. */
export interface PortPolicy {
  readonly credentials: Credentials;
  /** The token that the node has written to a file, because `credentials` is empty. */
  readonly localToken?: string | undefined;
  /** True if the port listens on a loopback address. */
  readonly isOnLoopback: boolean;
}

const SET_SECRET = 'Start the node with SYNOD_SECRET, SYNOD_TOKEN or operator({ token }), and give this command the same secret or token';

const forbidden = (reason: string): Refusal => ({ status: 403, reason });
const FOREIGN_HOST = forbidden('this port is on loopback, and the Host header names another site; use localhost or 127.0.0.1');
const NOT_LOCAL = forbidden(`this request is allowed only from the machine of this node, through localhost or 127.0.0.1. ${SET_SECRET}`);
const UNAUTHENTICATED: Refusal = {
  status: 401,
  reason: `missing or wrong credentials; use "synod", or send "Authorization: Bearer TOKEN" with the node's SYNOD_TOKEN. A node without a secret or a token writes one to ${TOKEN_FILE} in its data directory`,
};

/** Authorizes a request, and returns undefined if it is allowed. */
export const refusalOf = (request: IncomingMessage, level: AccessLevel, policy: PortPolicy): Refusal | undefined => {
  const { credentials, localToken, isOnLoopback } = policy;
  const { socket, headers } = request;
  const bearer = /^Bearer (.+)$/.exec(headers.authorization ?? '')?.[1];
  const tokens = localToken === undefined ? credentials.tokens : [localToken];
  // The server has no certificate, so only a holder of the secret completes a handshake.
  if (level === 'probe' || socket instanceof TLSSocket || isAmong(bearer, tokens)) return undefined;
  if (level === 'action') {
    const isFromWebPage = headers.origin !== undefined || headers['sec-fetch-site'] !== undefined;
    const isOpen = credentials.isInsecure && credentials.tokens.length === 0;
    return isOpen && isLocal(request) && !isFromWebPage ? undefined : UNAUTHENTICATED;
  }
  if (isLocal(request) || isAmong(bearer ?? tokenInQuery(request), credentials.readTokens)) return undefined;
  if (!isOnLoopback && (level === 'public' || credentials.isInsecure)) return undefined;
  if (!credentials.isEmpty) return UNAUTHENTICATED;
  return isOnLoopback ? FOREIGN_HOST : NOT_LOCAL;
};

/**
 * True if a request seems to come from this machine. That is no credential: a reverse proxy looks the same, and so does another user.
 *
 * A web page whose host name resolves to 127.0.0.1 connects from this machine, but its browser sends that name. The sidecar of a service
 * mesh forwards remote requests from a loopback address, but to the pod's address.
 */
export const isLocal = ({ headers, socket }: IncomingMessage): boolean =>
  [hostnameOf(headers.host ?? ''), socket.remoteAddress ?? '', socket.localAddress ?? ''].every(isLoopback);

/** A browser's `EventSource` cannot send a header. */
const tokenInQuery = ({ url = '' }: IncomingMessage): string | undefined =>
  new URLSearchParams(url.split('?')[1]).get('token') ?? undefined;

const isAmong = (given: string | undefined, tokens: readonly string[]): boolean =>
  given !== undefined && tokens.some((token) => constantTimeEquals(given, token));

const constantTimeEquals = (given: string, wanted: string): boolean => {
  const [a, b] = [Buffer.from(given), Buffer.from(wanted)];
  return a.length === b.length && timingSafeEqual(a, b);
};

/** Returns the host name in a `Host` header, without the port. */
const hostnameOf = (host: string): string => host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
