import { isError } from '../is-error.js';
import type { DatabaseDefinition } from './call-types.js';

const MISSING_NAME = /(?:no such (?:column|table):|has no column named) "?(?:\w+\.)*(\w+)/;

/** Returns the column or table that SQLite did not find, if that caused the error. */
const missingNameOf = (error: unknown): string | undefined =>
  isError(error) ? (MISSING_NAME.exec(error.message)?.[1] ?? missingNameOf(error.cause)) : undefined;

/**
 * Checks whether `error` is about a missing column or table that a pending schema migration (one after version `active`) mentions. If so,
 * returns the missing name and that migration's version.
 */
export const laterAddedName = (
  error: unknown,
  definitions: readonly DatabaseDefinition[],
  active: number,
): { readonly name: string; readonly version: number } | undefined => {
  const name = missingNameOf(error);
  if (name === undefined) return undefined;
  const next = definitions.find(({ version, migrate }) => version > active && new RegExp(`\\b${name}\\b`, 'i').test(migrate));
  return next && { name, version: next.version };
};
