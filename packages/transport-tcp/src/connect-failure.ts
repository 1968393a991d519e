import { whyNoAddress } from '@synod/core/transport';
import { type Endpoint, formatEndpoint } from './endpoint.js';
import { describeTlsError, isPlaintextPeerError, TLS_MISMATCH_ADVICE } from './tls-errors.js';
import { WireError } from './wire.js';

/** The reason why a connection attempt failed. */
export interface ConnectFailure {
  /** A human-readable sentence. */
  readonly reason: string;
  /** True if the cause is definite, so there is no need to wait and see whether it is transient. */
  readonly certain: boolean;
}

/**
 * Explains why a connection attempt failed. `taken`: the TCP connection was accepted. `silent`: the remote end then sent nothing until the
 * timeout. `secure`: this node uses TLS.
 */
export const explainConnectFailure = (
  error: NodeJS.ErrnoException | undefined,
  endpoint: Endpoint,
  { taken, silent, secure }: { readonly taken: boolean; readonly silent: boolean; readonly secure: boolean },
): ConnectFailure => {
  const at = formatEndpoint(endpoint);
  if (error instanceof WireError) return { reason: error.message, certain: true };
  if (error?.syscall === 'getaddrinfo')
    return { reason: `the host name ${JSON.stringify(endpoint.host)} of ${at} ${whyNoAddress(error)}`, certain: true };
  if (error !== undefined && isPlaintextPeerError(error))
    return { reason: `whoever is at ${at} does not use TLS, and this node does: ${TLS_MISMATCH_ADVICE}`, certain: true };
  // TLS error codes contain an underscore (CERT_HAS_EXPIRED), while OS error codes do not (ECONNRESET).
  if (error?.code?.includes('_')) return { reason: `no trust between this node and ${at}: ${describeTlsError(error)}`, certain: true };
  if (!taken) return { reason: `nobody answers at ${at}`, certain: false };
  if (silent)
    return {
      reason: `somebody takes connections at ${at}, and says nothing; if it is a node, its process is suspended, or has too much to do`,
      certain: false,
    };
  const perhaps = secure ? '' : `. Perhaps it uses TLS, and this node does not: ${TLS_MISMATCH_ADVICE}`;
  return {
    reason: `somebody takes connections at ${at}, and ends them without a word; if it is a node, its log says why${perhaps}`,
    certain: false,
  };
};
