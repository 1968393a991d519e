/** OpenSSL error codes which mean that the remote end's first bytes were not TLS. */
const NOT_TLS: readonly (string | undefined)[] = ['ERR_SSL_WRONG_VERSION_NUMBER', 'ERR_SSL_PACKET_LENGTH_TOO_LONG', 'ERR_SSL_HTTP_REQUEST'];

/** True if the error means that the remote end does not use TLS. */
export const isPlaintextPeerError = ({ code }: NodeJS.ErrnoException): boolean => NOT_TLS.includes(code);

/** True if the remote end aborted the TLS handshake with an alert. */
export const isTlsAlert = ({ code }: NodeJS.ErrnoException): boolean => /^ERR_SSL_.*ALERT/.test(code ?? '');

/** True if a connection's first bytes are a TLS handshake record. Plain text starts with a small length, or with a heartbeat. */
export const startsTlsHandshake = (chunk: Uint8Array): boolean => chunk[0] === 0x16;

export const SECRET_MISMATCH_ADVICE = 'set SYNOD_SECRET to the same value on all nodes and clients';

export const TLS_MISMATCH_ADVICE = 'enable TLS on all nodes and clients, or on none';

/** Returns a human-readable reason. The raw message of an OpenSSL error names source files and ends with a newline. */
export const describeTlsError = (error: Error & { readonly reason?: string }): string => error.reason ?? error.message.trim();
