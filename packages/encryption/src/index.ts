export { EncryptedStorage } from './encrypted-storage.js';
export { decryptedCopy, encrypted } from './encrypted-storage-module.js';
export { decryptedStream, encryptedStream } from './encrypted-stream.js';
export type { KeySource, Keys } from './keys.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { streamKeyName } from './stream-key-name.js';
