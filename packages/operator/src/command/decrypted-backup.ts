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
  const [{ decryptedStream }, { streamKeyName }] = await Promise.all([import('@synod/encryption'), import('@synod/encryption/internal')]);
  const chunks = stream[Symbol.asyncIterator]();
  const first = await chunks.next();
  if (first.done) return;
  const bytes = (async function* () {
    yield first.value;
    yield* { [Symbol.asyncIterator]: () => chunks };
  })();
  const name = streamKeyName(first.value);
  if (name === undefined) return yield* bytes;
  const key = secretIn(env, KEY_VARIABLE, (message) => {
    throw usageError(message);
  });
  if (key === undefined) throw failure(`${label} is encrypted with key ${name}; set ${KEY_VARIABLE} to that key, in base64`, 'UNKNOWN_KEY');
  yield* decryptedStream(bytes, { current: name, keys: { [name]: Buffer.from(key, 'base64') } });
}
