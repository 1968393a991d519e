export {
  decryptedCopy,
  decryptedStream,
  EncryptedStorage,
  encrypted,
  encryptedStream,
  type KeySource,
  type Keys,
  streamKeyName,
} from '@synod/encryption';
