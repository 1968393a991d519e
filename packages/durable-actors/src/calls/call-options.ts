import { RefusedError } from '@synod/core';
import { checkCallOptions as checkOptions } from '@synod/core/text';
import { encodeFailure } from '../encoding/outcome.js';
import type { ActorCallOptions } from './client-types.js';

const MAX_KEY_CHARACTERS = 256;
/** Programs share one object of options between calls and reads. */
const KNOWN_OPTIONS = ['deadline', 'signal', 'idempotencyKey', 'consistency', 'atLeast'];

export const KEYS_UNSUPPORTED = encodeFailure(
  new RefusedError(
    'NEWER_VERSION',
    'idempotencyKey needs version 4 of the actor store, which is not active yet; nothing happened. Upgrade and start all members',
  ),
);

/** Returns the idempotency key. Throws `ConfigurationError` (`BAD_OPTION`) and `RefusedError` (`BAD_IDEMPOTENCY_KEY`). */
export const checkCallOptions = (options: ActorCallOptions): string | undefined => {
  checkOptions(options, KNOWN_OPTIONS, 'a call to an actor');
  const key: unknown = options.idempotencyKey;
  if (key === undefined || (typeof key === 'string' && key.length > 0 && key.length <= MAX_KEY_CHARACTERS)) return key;
  const problem = typeof key === 'string' ? `has ${key.length} characters` : key === null ? 'is null' : `is of type ${typeof key}`;
  const remedy = `Pass a string of 1 to ${MAX_KEY_CHARACTERS} characters, or undefined for no key`;
  throw new RefusedError('BAD_IDEMPOTENCY_KEY', `idempotencyKey ${problem}. ${remedy}`);
};
