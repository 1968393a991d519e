import { timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { isLoopback } from '@synod/core/internal/text';
import type { Credentials } from '../credentials.js';

/**
 * Who may use a route. The secret and the token allow all of them. The other callers are:
 *
 * - `probe`: anyone.
 * - `public`: anyone beyond loopback, and otherwise as `read`.
 * - `read`: holders of the read-only token, and this machine. With `SYNOD_INSECURE`, also anyone beyond loopback.
 * - `action`: programs on this machine, if the node has no credentials.
 * - `data`: none.
 */
export type AccessLevel = 'probe' | 'public' | 'read' | 'action' | 'data';

/** The reason why a request is not authorized. */
export interface Refusal {
  readonly status: 401 | 403;
  readonly reason: string;
}

/** What the authorization of a request depends on, besides the request. */
export interface PortPolicy {
  readonly credentials: Credentials;
  /** True if the port listens on a loopback address. */
  readonly isOnLoopback: boolean;
}

const SET_SECRET = 'Start the node with SYNOD_SECRET, SYNOD_TOKEN or operator({ token }), and give this command the same secret or token';

const forbidden = (reason: string): Refusal => ({ status: 403, reason });
const FOREIGN_HOST = forbidden('this port is on loopback, and the Host header names another site; use localhost or 127.0.0.1');
const NO_DATA_ACCESS = forbidden(`this node has no token or secret, so its port gives no access to SQL or actors. ${SET_SECRET}`);
const NOT_LOCAL = forbidden(`this request is allowed only from the machine of this node, through localhost or 127.0.0.1. ${SET_SECRET}`);
const FROM_WEB_PAGE = forbidden('this request is not allowed from a web page; to allow it, configure a token');
const UNAUTHENTICATED: Refusal = {
  status: 401,
  reason: 'missing or wrong credentials; use "synod" with SYNOD_SECRET, or send a token of this node: "Authorization: Bearer TOKEN"',
};

/** Authorizes a request, and returns undefined if it is allowed. */
export const refusalOf = (request: IncomingMessage, level: AccessLevel, { credentials, isOnLoopback }: PortPolicy): Refusal | undefined => {
  const { socket, headers } = request;
  const bearer = /^Bearer (.+)$/.exec(headers.authorization ?? '')?.[1];
  // The server has no certificate, so only a holder of the secret completes a handshake.
  if (level === 'probe' || socket instanceof TLSSocket || isAmong(bearer, credentials.tokens)) return undefined;
  // A web page whose host name resolves to 127.0.0.1 connects from this machine, but its browser sends that name.
  const hasLocalHost = isLoopback(hostnameOf(headers.host ?? ''));
  // The sidecar of a service mesh forwards remote requests from a loopback address, but to the pod's address.
  const isLocal = hasLocalHost && isLoopback(socket.remoteAddress ?? '') && isLoopback(socket.localAddress ?? '');
  if (level === 'public' || level === 'read') {
    if (isLocal || isAmong(bearer ?? tokenInQuery(request), credentials.readTokens)) return undefined;
    if (!isOnLoopback && (level === 'public' || credentials.isInsecure)) return undefined;
    if (!credentials.isEmpty) return UNAUTHENTICATED;
    return isOnLoopback ? FOREIGN_HOST : NOT_LOCAL;
  }
  if (level === 'data') return credentials.isEmpty ? NO_DATA_ACCESS : UNAUTHENTICATED;
  // While a cluster adopts a secret, its local programs may not have it yet.
  if (credentials.tokens.length > 0 || !(credentials.isEmpty || credentials.isInsecure)) return UNAUTHENTICATED;
  if (!isLocal) return credentials.isEmpty ? NOT_LOCAL : UNAUTHENTICATED;
  return headers.origin === undefined && headers['sec-fetch-site'] === undefined ? undefined : FROM_WEB_PAGE;
};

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
