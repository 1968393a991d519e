import { QueryError, RefusedError, StoppedError, UnknownOutcomeError } from '@synod/core';
import { legacyText } from '@synod/core/text';
import { Failure } from '../store/reply.js';

/** Advice that is stripped from Synod's error messages, because a Redis client cannot set a deadline. */
const ADVICE = legacyText.DEADLINE_ADVICE;

/**
 * Converts an error from the group into a Redis error reply, which above all shows whether the command may have been executed. The first
 * word is the machine-readable code, followed by Synod's human-readable message.
 */
export const failureFrom = (thrown: unknown): Failure => {
  if (thrown instanceof UnknownOutcomeError) return perhaps(thrown);
  // MISCONF is the error that Redis returns when it cannot write to its disk.
  if (thrown instanceof RefusedError && thrown.code === 'NO_ROOM') return new Failure(`MISCONF ${thrown.message}`);
  if (thrown instanceof RefusedError || thrown instanceof StoppedError) return unavailable(thrown.message.replace(ADVICE, ''));
  if (thrown instanceof QueryError) return new Failure(`ERR ${thrown.message}`);
  return new Failure(`ERR ${thrown instanceof Error ? thrown.message : String(thrown)}`);
};

/**
 * Like `failureFrom`, for a format upgrade or membership change. The cluster continues these even after the caller stops waiting, so the
 * outcome may be unknown.
 */
export const failureOfChange = (thrown: unknown): Failure =>
  thrown instanceof Error && IN_DOUBT_CODES.has((thrown as Partial<RefusedError>).code) ? perhaps(thrown) : failureFrom(thrown);

const IN_DOUBT_CODES: ReadonlySet<string | undefined> = new Set(['UNAVAILABLE', 'STOPPED']);

const perhaps = ({ message }: Error): Failure => new Failure(`TIMEOUT ${message.replace(ADVICE, '')}`);

/** Returns an UNAVAILABLE error. `reason` must also state that the command had no effect. */
export const unavailable = (reason: string): Failure => new Failure(`UNAVAILABLE ${reason}`);
