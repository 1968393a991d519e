/** Marks a read-only token, so that the live page can refuse to send anything else that is pasted into it, such as the secret. */
export const READ_TOKEN_PREFIX = 'synod-read-';
