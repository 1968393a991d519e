export { decryptedCopy, encrypted } from './encrypted-storage-module.js';
export { decryptedStream, encryptedStream } from './encrypted-stream.js';
export type { KeySource, Keys } from './keys.js';
