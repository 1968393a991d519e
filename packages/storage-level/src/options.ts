import { resolve } from 'node:path';
import { ConfigurationError, type Logger, silentLogger } from '@synod/core';

/** Options of `levelStorage`. */
export interface LevelStorageOptions {
  /** The database directory. It is created if needed. */
  readonly directory: string;
  /** Bytes that LevelDB buffers in memory and in one log before it sorts them into tables. Default: 4 MiB, as in LevelDB. */
  readonly writeBufferBytes?: number;
  /** Receives warnings about low disk space. Default: the deployment's logger. */
  readonly logger?: Logger;
}

const MIN_WRITE_BUFFER_BYTES = 64 << 10;
const MAX_WRITE_BUFFER_BYTES = 1 << 30;

const refuse = (what: string): never => {
  throw new ConfigurationError('BAD_OPTION', `storage: ${what}`);
};

/**
 * Validates the options, fills in defaults, and makes the directory absolute. Throws `ConfigurationError` (`BAD_OPTION`), naming the
 * option.
 */
export const withDefaults = (options: LevelStorageOptions): Required<LevelStorageOptions> => {
  const { directory, writeBufferBytes = 4 << 20, logger = silentLogger, ...unknown } = options;
  for (const name of Object.keys(unknown)) refuse(`there is no option ${name}; there are directory, writeBufferBytes, logger`);
  if (typeof directory !== 'string' || directory === '') refuse(`directory is ${JSON.stringify(directory)}; it must be a path`);
  if (!Number.isSafeInteger(writeBufferBytes) || writeBufferBytes < MIN_WRITE_BUFFER_BYTES || writeBufferBytes > MAX_WRITE_BUFFER_BYTES)
    refuse(
      `writeBufferBytes is ${writeBufferBytes}; it must be a whole number from ${MIN_WRITE_BUFFER_BYTES} to ${MAX_WRITE_BUFFER_BYTES} bytes`,
    );
  return { directory: resolve(directory), writeBufferBytes, logger };
};
