/** The key of the internal member through which an encrypted storage encrypts and decrypts backups. */
export const CIPHER: unique symbol = Symbol.for('@synod/core/storage-cipher');
