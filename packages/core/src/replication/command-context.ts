import { Sfc32Random } from '../actor/sfc32-random.js';
import type { LogPosition } from './state-machine.js';

/** The context that a command receives in addition to its argument. */
export interface CommandContext extends LogPosition {
  /**
   * Like `Math.random`. Where every replica runs the command, all get the same numbers: from the group's secret for a value in log format 11,
   * and otherwise from the slot and the time, which makes them predictable.
   */
  random(): number;
}

/**
 * For each replicated value, the slot of the last command that ran on it and that command's number within the slot, which seeds `random`.
 * Keyed by value because several replicas may run in one process.
 */
const LAST_COMMAND = new WeakMap<object, { index: number; nth: number }>();

/** Returns the context for the next command on `value`, below log format 11. Commands in the same slot get different random numbers. */
export const nextContext = (value: object, at: LogPosition): CommandContext => {
  let last = LAST_COMMAND.get(value);
  if (last === undefined) LAST_COMMAND.set(value, (last = { index: at.index, nth: -1 }));
  last.nth = last.index === at.index ? last.nth + 1 : 0;
  last.index = at.index;
  return contextOf(at, last.nth);
};

/**
 * Resets the per-slot command count of `value` after a rollback, so that the slot's commands get the same random numbers when they run
 * again.
 */
export const resetContexts = (value: unknown): void => void LAST_COMMAND.delete(Object(value));

/** Returns the context for the `nth` command (zero-based) of a slot. Each command has its own random sequence. */
export const contextOf = ({ index, time }: LogPosition, nth: number): CommandContext => {
  let rng: Sfc32Random | undefined;
  return {
    index,
    time,
    random: () => {
      rng ??= new Sfc32Random(index ^ Math.imul(nth + 1, 0x9e3779b1), Math.floor(time) ^ Math.floor(index / 0x1_0000_0000));
      return (rng.uint32() * 0x20_0000 + (rng.uint32() >>> 11)) / 0x20_0000_0000_0000;
    },
  };
};
