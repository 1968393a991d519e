import type { ConnectionDiagnosis } from '@synod/core/text';
import { describeDnsError } from '@synod/core/transport';
import type { Credential } from './dial.js';
import { type Endpoint, formatEndpoint } from './endpoint.js';
import { describeTlsError, isPlaintextPeerError, isTlsAlert, SECRET_MISMATCH_ADVICE, TLS_MISMATCH_ADVICE } from './tls-errors.js';
import { WireError } from './wire.js';

export interface ConnectFailure {
  /** Why the connection attempt failed, as a human-readable sentence. */
  readonly reason: string;
  readonly diagnosis: ConnectionDiagnosis | undefined;
  /** True if the cause is definite, so there is no need to wait and see whether it is transient. */
  readonly certain: boolean;
}

const definite = (reason: string, diagnosis?: ConnectionDiagnosis): ConnectFailure => ({ reason, diagnosis, certain: true });
const indefinite = (reason: string, diagnosis: ConnectionDiagnosis): ConnectFailure => ({ reason, diagnosis, certain: false });

/** Describes the remote end if a handshake with a pre-shared key has failed because of its credentials. */
const secretMismatchOf = (error: NodeJS.ErrnoException): string | undefined => {
  if (isPlaintextPeerError(error)) return 'has no secret, but this node has one';
  if (isTlsAlert(error)) return 'has another secret';
  return /CERT|SIGNATURE/.test(error.code ?? '') ? 'uses certificates, but this node has a secret' : undefined;
};

/**
 * Explains why a connection attempt failed. `taken`: the TCP connection was accepted. `silent`: the remote end then sent nothing until the
 * timeout.
 */
export const explainConnectFailure = (
  error: NodeJS.ErrnoException | undefined,
  endpoint: Endpoint,
  { taken, silent, credential }: { readonly taken: boolean; readonly silent: boolean; readonly credential: Credential },
): ConnectFailure => {
  const at = formatEndpoint(endpoint);
  if (error instanceof WireError) return definite(error.message, error.diagnosis);
  if (error?.syscall === 'getaddrinfo')
    return definite(`the host name ${JSON.stringify(endpoint.host)} of ${at} ${describeDnsError(error)}`, { code: 'HOST_NOT_FOUND', at });
  const mismatch = credential !== 'plaintext' && 'pskCallback' in credential ? error && secretMismatchOf(error) : undefined;
  if (mismatch !== undefined) return definite(`the peer at ${at} ${mismatch}: ${SECRET_MISMATCH_ADVICE}`, { code: 'SECRET_MISMATCH' });
  if (error !== undefined && isPlaintextPeerError(error))
    return definite(`the peer at ${at} does not use TLS, but this node does: ${TLS_MISMATCH_ADVICE}`, { code: 'TLS_MISMATCH' });
  // TLS error codes contain an underscore (CERT_HAS_EXPIRED), while OS error codes do not (ECONNRESET).
  if (error?.code?.includes('_'))
    return definite(`no trust between this node and ${at}: ${describeTlsError(error)}`, { code: 'TLS_UNTRUSTED' });
  if (!taken) return indefinite(`no response from ${at}`, { code: 'NO_RESPONSE', at });
  if (silent) {
    const reason = `${at} accepts connections, but sends nothing; if it is a node, its process is suspended or overloaded`;
    return indefinite(reason, { code: 'HANDSHAKE_TIMEOUT', at });
  }
  const tlsHint = credential !== 'plaintext' ? '' : `. It may use TLS, which this node does not: ${TLS_MISMATCH_ADVICE}`;
  const reason = `${at} accepts connections, but closes them before the handshake; if it is a node, check its log${tlsHint}`;
  return indefinite(reason, { code: 'CONNECTION_CLOSED', at });
};
