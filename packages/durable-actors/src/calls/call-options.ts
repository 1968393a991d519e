import { RefusedError } from '@synod/core';
import { checkIdempotencyKey } from '@synod/core/internal';
import { checkCallOptions as checkOptions } from '@synod/core/internal/text';
import { encodeFailure } from '../encoding/outcome.js';
import type { ActorCallOptions } from './client-types.js';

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
  return checkIdempotencyKey(options.idempotencyKey);
};
