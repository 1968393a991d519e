import { ConfigurationError } from '../errors.js';

const throwBadOption = (option: string, found: unknown, allowed: string, code = 'BAD_OPTION'): never => {
  const formatted = typeof found === 'string' ? JSON.stringify(found) : String(found);
  throw new ConfigurationError(code, `${option} is ${formatted}; expected ${allowed}`);
};

/**
 * Returns the time at which a call made at `now` times out: after `deadline` ms, by default 5,000. Throws `ConfigurationError`
 * (`BAD_OPTION`) if `deadline` is not a number, because the call would never end.
 */
export const callDeadline = (now: number, deadline = 5000): number =>
  typeof deadline === 'number' && !Number.isNaN(deadline) ? now + deadline : throwBadOption('deadline', deadline, 'a number of ms');

/** Validates the read option `atLeast`, the min log position that the read must reflect. Throws `ConfigurationError` (`BAD_RANGE`). */
export const positionOf = (given = 0): number =>
  Number.isSafeInteger(given) && given >= 0
    ? given
    : throwBadOption('atLeast', given, 'a numeric position returned by a client of the same group', 'BAD_RANGE');

const CONSISTENCIES = ['linearizable', 'sequential', 'local'] as const;

/**
 * The consistency of a sequential read whose result is withheld until the state is confirmed. SQLite's client uses it, because it reads its
 * replica directly.
 */
export const CONFIRMED = 'synod:confirmed' as (typeof CONSISTENCIES)[number];

/** Validates a consistency level, so that a typo cannot result in a weaker read. Throws `ConfigurationError` (`BAD_OPTION`). */
export const consistencyOf = (given: (typeof CONSISTENCIES)[number]): (typeof CONSISTENCIES)[number] =>
  CONSISTENCIES.includes(given) || given === CONFIRMED ? given : throwBadOption('consistency', given, CONSISTENCIES.join(', '));

/** The options of a change of the members or the format. Programs share one object of options between these and other calls. */
export const ADMIN_OPTION_NAMES = ['deadline', 'consistency', 'atLeast'];

/** The options of commands and reads. Programs share one object of options between both. */
export const CALL_OPTION_NAMES = [...ADMIN_OPTION_NAMES, 'signal', 'idempotencyKey'];
