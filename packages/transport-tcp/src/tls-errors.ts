/** OpenSSL error codes which mean that the remote end's first bytes were not TLS. */
const NOT_TLS: readonly (string | undefined)[] = ['ERR_SSL_WRONG_VERSION_NUMBER', 'ERR_SSL_PACKET_LENGTH_TOO_LONG', 'ERR_SSL_HTTP_REQUEST'];

/** True if the error means that the remote end does not use TLS. */
export const isPlaintextPeerError = ({ code }: NodeJS.ErrnoException): boolean => NOT_TLS.includes(code);

export const TLS_MISMATCH_ADVICE = 'enable TLS on all nodes and clients, or on none';

/** Returns a human-readable reason. The raw message of an OpenSSL error names source files and ends with a newline. */
export const describeTlsError = (error: Error & { readonly reason?: string }): string => error.reason ?? error.message.trim();
