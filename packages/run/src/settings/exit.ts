import type { Writable } from 'node:stream';
import { oneLine } from '@synod/core/internal/text';
import { ConfigError } from './config-error.js';

export const EXIT_USAGE = 2;
export const EXIT_FAILURE = 1;

/** Max bytes of buffered log output, which bounds the memory that a stalled log reader can cost. */
const MAX_UNWRITTEN_LOG_BYTES = 1 << 20;

/**
 * Writes a line to the log output of a long-running program. Drops the line if too much earlier output is still unwritten, so that a slow
 * consumer cannot exhaust memory.
 */
export const logLine = (line: string, log: Pick<Writable, 'write' | 'writableLength'> = process.stdout): void => {
  if (log.writableLength < MAX_UNWRITTEN_LOG_BYTES) log.write(`${line}\n`);
};

export const exitWithError = (thrown: unknown): never => {
  console.error(lineFrom(thrown));
  process.exit(thrown instanceof ConfigError ? EXIT_USAGE : EXIT_FAILURE);
};

/** Prints an error and kills the process with SIGKILL. Used when the disk may be hung, because `process.exit` would wait for it. */
export const killWithError = (error: Error): void => {
  console.error(lineFrom(error));
  process.kill(process.pid, 'SIGKILL');
};

/** Formats an error as one line. Only a `ConfigError` may have several, one per problem. */
const lineFrom = (thrown: unknown): string => {
  const message = thrown instanceof Error ? thrown.message : String(thrown);
  return thrown instanceof ConfigError ? message : oneLine(message);
};
