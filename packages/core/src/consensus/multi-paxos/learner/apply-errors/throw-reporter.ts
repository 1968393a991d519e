import { type CommandFailure, describeCommandPosition, formatThrown, nameOfThrown } from '../../../../replication/apply-errors.js';
import { bugFramesOf, bugLocationOf } from '../../../../replication/bug-stacks.js';
import { emitEvent } from '../../../../status/events.js';
import type { HealthContext } from '../health/health-context.js';

/** Intervals in ms within which an error is not reported again. */
const [EVENT_INTERVAL_MS, LOG_INTERVAL_MS] = [1000, 60_000];
/** Max number of distinct errors per interval. A message may contain the command's arguments, so that each is distinct. */
const MAX_ERRORS_PER_INTERVAL = 100;

/** Matches the name in the description of a command, such as `add, 7 bytes`. */
const COMMAND_NAME = /^[^,]*(?=,)/;

/** Admits each distinct error once per interval. */
class ErrorSampler {
  readonly #seen = new Set<string>();
  #endsAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly intervalMs: number) {}

  admits(error: string, now: number): boolean {
    if (now >= this.#endsAt) {
      this.#seen.clear();
      this.#endsAt = now + this.intervalMs;
    }
    if (this.#seen.has(error) || this.#seen.size >= MAX_ERRORS_PER_INTERVAL) return false;
    this.#seen.add(error);
    return true;
  }
}

/**
 * Reports the commands whose error is their result. Each distinct error becomes an event, and one that indicates a bug is also logged. Bugs
 * have their own limits, so that ordinary rejections cannot hide them. An error's message may quote user data, so only the caller gets it.
 */
export class ThrowReporter {
  readonly #rejectionEvents = new ErrorSampler(EVENT_INTERVAL_MS);
  readonly #bugEvents = new ErrorSampler(EVENT_INTERVAL_MS);
  readonly #bugWarnings = new ErrorSampler(LOG_INTERVAL_MS);
  readonly #locatedBugWarnings = new ErrorSampler(LOG_INTERVAL_MS);

  constructor(private readonly healthContext: Pick<HealthContext, 'context' | 'effects' | 'replica'>) {}

  report(slot: number, payload: Uint8Array, failures: readonly CommandFailure[]): void {
    const { context, effects, replica } = this.healthContext;
    const now = context.now();
    let descriptions: readonly string[] | undefined;
    const describe = (command: number): string | undefined => (descriptions ??= replica.describeEach(payload))[command];
    for (const { command, cause } of failures) {
      const thrown = formatThrown(cause);
      const frames = bugFramesOf(cause);
      const isBug = frames !== undefined;
      // Bugs in different commands often have the same message.
      const error = isBug ? `${COMMAND_NAME.exec(describe(command) ?? '')} ${thrown}` : thrown;
      const isEmitted = (isBug ? this.#bugEvents : this.#rejectionEvents).admits(error, now);
      // A bug that was logged without a stack is logged again with one, but not the other way round.
      const isLogged = isBug && (frames === '' ? this.#bugWarnings.admits(error, now) : this.#admitsLocated(error, now));
      if (!isEmitted && !isLogged) continue;
      const threw = `the state machine threw at ${describeCommandPosition(slot, command, describe(command))}:`;
      if (isEmitted) emitEvent(effects, { event: 'command threw', reason: `${threw} ${nameOfThrown(cause)}` });
      if (isLogged)
        context.logger.warn(
          `${threw} ${nameOfThrown(cause)} The command has no effect, and its caller gets the error. Check the command for a bug${bugLocationOf(cause)}`,
        );
    }
  }

  #admitsLocated(error: string, now: number): boolean {
    this.#bugWarnings.admits(error, now);
    return this.#locatedBugWarnings.admits(error, now);
  }
}
