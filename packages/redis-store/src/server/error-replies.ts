import { MemoryFullError, RefusedError, StoppedError, UnknownOutcomeError } from '@synod/core';
import { legacyText } from '@synod/core/internal/text';
import { OUT_OF_MEMORY } from '../store/memory/noeviction.js';
import { Failure } from '../store/reply.js';

/** Removes the hint about deadlines that Synod adds to some error messages, because a Redis client cannot set a deadline. */
const withoutAdvice = (message: string): string => message.replace(legacyText.DEADLINE_ADVICE, '');

/**
 * Converts an error from the consensus layer into a Redis error reply that shows whether the command may have been executed. The first word
 * is the machine-readable code, followed by Synod's human-readable message.
 */
export const failureFrom = (thrown: unknown): Failure => {
  if (thrown instanceof UnknownOutcomeError) return unknownOutcome(thrown);
  if (thrown instanceof MemoryFullError) return OUT_OF_MEMORY;
  // MISCONF is the error that Redis returns when it cannot write to its disk.
  if (thrown instanceof RefusedError && thrown.code === 'NO_ROOM') return new Failure(`MISCONF ${thrown.message}`);
  if (thrown instanceof RefusedError || thrown instanceof StoppedError) return unavailable(withoutAdvice(thrown.message));
  return new Failure(`ERR ${thrown instanceof Error ? thrown.message : String(thrown)}`);
};

/**
 * Converts an error from a log format upgrade or a membership change into a Redis error reply. The cluster continues these operations after
 * the caller stops waiting, so the reply may report an unknown outcome.
 */
export const failureOfChange = (thrown: unknown): Failure =>
  thrown instanceof Error && IN_DOUBT_CODES.has((thrown as Partial<RefusedError>).code) ? unknownOutcome(thrown) : failureFrom(thrown);

const IN_DOUBT_CODES: ReadonlySet<string | undefined> = new Set(['UNAVAILABLE', 'STOPPED']);

const unknownOutcome = ({ message }: Error): Failure => new Failure(`TIMEOUT ${withoutAdvice(message)}`);

/**
 * Builds the Redis error reply `UNAVAILABLE reason`, for a command that was not executed. `reason` must state that the command had no
 * effect.
 */
export const unavailable = (reason: string): Failure => new Failure(`UNAVAILABLE ${reason}`);
