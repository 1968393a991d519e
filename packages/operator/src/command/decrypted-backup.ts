import { secretIn } from '@synod/core/internal/text';
import { failure, usageError } from '../view/cli-error.js';

const KEY_VARIABLE = 'SYNOD_KEY';

export const KEY_HELP = `For an encrypted backup, set ${KEY_VARIABLE} to its key in base64, or ${KEY_VARIABLE}_FILE to a file that holds that text.`;

/** Yields the bytes of a backup file, decrypted if necessary. It reads the file only once, so the file may be a pipe. */
export async function* decryptedBackup(
  stream: AsyncIterable<Uint8Array>,
  label: string,
  env: NodeJS.ProcessEnv,
): AsyncGenerator<Uint8Array> {
  const { decryptedIfEncrypted } = await import('@synod/encryption/internal');
  yield* decryptedIfEncrypted(label, stream, (name) => {
    const key = secretIn(env, KEY_VARIABLE, (message) => {
      throw usageError(message);
    });
    if (key === undefined)
      throw failure(`${label} is encrypted with key ${name}; set ${KEY_VARIABLE} to that key, in base64`, 'UNKNOWN_KEY');
    return Buffer.from(key, 'base64');
  });
}
