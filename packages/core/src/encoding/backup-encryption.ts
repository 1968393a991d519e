import { StorageError } from '../errors.js';
import type { BackupPart } from './backup-writer.js';
import { concatBytes } from './concat-bytes.js';

/*
 * As on an encrypted storage, names and positions stay readable, so `synod backup` verifies, joins and compares backups without a key. Each
 * fragment of a state is encrypted with a last byte that is 1 if it ends a chunk. An empty plaintext ends the group.
 */

/** Authenticated encryption. A ciphertext can be decrypted only with the `location` that it was encrypted with. */
export interface BackupCipher {
  encrypt(plain: Uint8Array, location: string): Uint8Array;
  /** Throws `StorageError`. */
  decrypt(bytes: Uint8Array, location: string): Uint8Array;
}

/** Names the next encrypted part, so that none can be moved to another place, group or backup. */
class PartLocator {
  #backup = '';
  #group = '';
  #index = 0;

  observe(part: BackupPart): void {
    if (part.kind === 'header') this.#backup = `a backup of cluster ${part.metadata.cluster}`;
    if (part.kind === 'group') [this.#group, this.#index] = [`group ${part.group.name} at slot ${part.group.next}`, 0];
  }

  next(): string {
    return `part ${this.#index++} of ${this.#group} in ${this.#backup}`;
  }
}

export async function* encryptStates(parts: AsyncIterable<BackupPart>, cipher: BackupCipher): AsyncGenerator<BackupPart> {
  const locator = new PartLocator();
  const encrypted = (...plain: Uint8Array[]): BackupPart => ({
    kind: 'encrypted',
    bytes: cipher.encrypt(concatBytes(plain), locator.next()),
  });
  let isInGroup = false;
  for await (const part of parts) {
    if (part.kind === 'state') {
      yield encrypted(part.bytes, Uint8Array.of(Number(part.ends)));
      continue;
    }
    if (isInGroup) yield encrypted();
    isInGroup = part.kind === 'group';
    locator.observe(part);
    yield part.kind === 'header' ? { ...part, isEncrypted: true } : part;
  }
}

/**
 * Reverses `encryptStates`, and leaves an unencrypted backup unchanged. `cipherOf` is called only after the header has been consumed. Fails
 * with `StorageError`: `ENCRYPTED` without a cipher, `BACKUP_TRUNCATED`, or the errors of the cipher.
 */
export async function* decryptStates(
  label: string,
  parts: AsyncIterable<BackupPart>,
  cipherOf: () => Pick<BackupCipher, 'decrypt'> | undefined,
): AsyncGenerator<Exclude<BackupPart, { kind: 'encrypted' }>> {
  const locator = new PartLocator();
  let [isEncrypted, isInGroup] = [false, false];
  for await (const part of parts) {
    if (part.kind === 'encrypted') {
      const plain = cipherOf()?.decrypt(part.bytes, locator.next());
      if (plain === undefined) throw encryptedError(label);
      isInGroup = plain.length > 0;
      if (isInGroup) yield { kind: 'state', bytes: plain.subarray(0, -1), ends: plain.at(-1) === 1 };
      continue;
    }
    if (isInGroup) throw new StorageError('BACKUP_TRUNCATED', `${label} lacks ${locator.next()}. Use another backup`);
    isEncrypted ||= part.kind === 'header' && part.isEncrypted;
    isInGroup = isEncrypted && part.kind === 'group';
    locator.observe(part);
    yield part.kind === 'header' ? { ...part, isEncrypted: false } : part;
  }
}

const encryptedError = (label: string): StorageError =>
  new StorageError(
    'ENCRYPTED',
    `${label} is encrypted, like the storage of its cluster. Restore it into encrypted(storage, keys), or read it through decryptedStream(bytes, keys) (@synod/encryption)`,
  );
