import { ConfigurationError } from '../../errors.js';
import { Adopter } from './adopter.js';
import { Entries } from './entries.js';
import { locate } from './find-path.js';
import { plainCopy } from './plain-copy.js';
import { isNotPlain } from './plain-data.js';

/**
 * Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if an initial value has a part that no command could store. `label` names the value as in
 * the user's source, such as `replicated({ … }): initial`.
 */
export const checkInitialValue = (label: string, initial: unknown): void => {
  const root = initial instanceof Entries ? new Map(initial) : initial;
  try {
    new Adopter({ hasFormat12Types: true, locate: (part) => locate(root, part) }).adopt(root);
  } catch (error) {
    if (!isNotPlain(error)) throw error;
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `${label}${error.found}, which would be lost before any command runs. Keep data in the value, and functions in the program`,
    );
  }
};

/** Copies an initial value into objects that a state owns. `isConverted` is true if an older log format has turned an object into other data. */
export const ownedCopyOfInitial = (
  initial: unknown,
  hasFormat12Types: boolean,
): { readonly root: unknown; readonly isConverted: boolean } => {
  let isConverted = false;
  const copyOf = (part: unknown, unshares: boolean): unknown => {
    const { copy, instance } = plainCopy(part, { unshares, legacy: hasFormat12Types ? undefined : 'state' });
    isConverted ||= instance !== undefined;
    return copy;
  };
  // Entries share no objects with each other, and the parts of any other initial value share none at all.
  const copy =
    initial instanceof Entries ? new Map(Array.from(initial, ([key, part]) => [key, copyOf(part, false)])) : copyOf(initial, true);
  return { root: new Adopter({ hasFormat12Types }).adopt(copy), isConverted };
};
