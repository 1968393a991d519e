import type { World } from '@synod/core/simulation';

const START_WALL_CLOCK_MS = Date.UTC(2026, 0);

interface VirtualTimer {
  cancel(): void;
  ref(): VirtualTimer;
  unref(): VirtualTimer;
}

/**
 * Runs the platform's clocks, timeouts and `Math.random` on a simulated world, for code that takes no scheduler, such as the lock client.
 * Returns a function that restores them.
 */
export const virtualizePlatform = ({ scheduler, random }: World): (() => void) => {
  const draws = random.split('platform');
  const real = { setTimeout, clearTimeout, dateNow: Date.now, random: Math.random };
  const startTimer = (work: () => void, ms = 1): VirtualTimer => {
    const action = scheduler.schedule(() => work(), Math.max(1, ms));
    const timer: VirtualTimer = { cancel: () => action.unsubscribe(), ref: () => timer, unref: () => timer };
    return timer;
  };
  const cancelTimer = (timer?: VirtualTimer | NodeJS.Timeout): void =>
    timer !== undefined && 'cancel' in timer ? timer.cancel() : real.clearTimeout(timer);
  Object.assign(globalThis, { setTimeout: startTimer, clearTimeout: cancelTimer });
  performance.now = () => scheduler.now();
  Date.now = () => START_WALL_CLOCK_MS + Math.floor(scheduler.now());
  Math.random = () => draws.uint32() / 2 ** 32;
  return () => {
    Object.assign(globalThis, { setTimeout: real.setTimeout, clearTimeout: real.clearTimeout });
    Reflect.deleteProperty(performance, 'now');
    Date.now = real.dateNow;
    Math.random = real.random;
  };
};
