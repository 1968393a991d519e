import type { Address } from '../actor/address.js';
import { current } from '../actor/current-actor.js';
import { SynodError } from '../errors.js';

/** An actor started a platform timer during a simulation. Such a timer does not fire in virtual time, so the history proves nothing. */
export class PlatformTimerError extends SynodError {
  override readonly name = 'PlatformTimerError';

  constructor({ node, group, role }: Address, timer: string) {
    super(
      'PLATFORM_TIMER',
      `role ${role} of group ${group} on node ${node} started a platform timer (${timer}), which does not fire in virtual time. Pass context.scheduler to RxJS operators, as in delay(20, context.scheduler), or emit a startTimer effect`,
    );
  }
}

const TIMERS = [
  ['setTimeout', 'clearTimeout'],
  ['setInterval', 'clearInterval'],
  ['setImmediate', 'clearImmediate'],
] as const;

type TimerFunction = (...args: unknown[]) => unknown;

const platform = globalThis as unknown as Record<string, TimerFunction | undefined>;

/** Runs `work`. Each platform timer that an actor starts during it is cancelled and passed to `report`. Other timers are not affected. */
export const detectPlatformTimers = (work: () => void, report: (error: PlatformTimerError) => void): void => {
  const originals = TIMERS.map(([set, clear]) => {
    const original = platform[set];
    if (original !== undefined)
      platform[set] = (...args) => {
        const handle = original(...args);
        if (current.actor === undefined) return handle;
        // RxJS rethrows an unhandled error from a timeout without a delay. Cancelling that timeout would hide the error.
        if (set !== 'setTimeout' || args[1] !== undefined) platform[clear]?.(handle);
        report(new PlatformTimerError(current.actor, set));
        return handle;
      };
    return [set, original] as const;
  });
  try {
    work();
  } finally {
    for (const [set, original] of originals) if (original !== undefined) platform[set] = original;
  }
};
