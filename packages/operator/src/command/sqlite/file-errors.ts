import { oneLine } from '@synod/core/internal/text';
import { CliError, failure } from '../../view/cli-error.js';

/** Converts an error with a code, from the library or from the system, into a `CliError`. Any other error is a bug, and stays as it is. */
export const asCliError = (error: unknown, describe: (reason: string) => string): unknown => {
  const { code, message } = error as { readonly code?: unknown; readonly message: string };
  if (typeof code !== 'string') return error;
  const text = oneLine(describe(message));
  return error instanceof CliError ? new CliError(error.exit, text, code) : failure(text, code);
};

export const interruptedError = (): CliError => failure('it was interrupted', 'INTERRUPTED');
