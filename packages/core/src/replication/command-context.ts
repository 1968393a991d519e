import { Sfc32 } from '../actor/sfc32.js';
import type { At } from './state-machine.js';

/** What a command is told besides its argument. */
export interface CommandContext extends At {
  /** As `Math.random`, but the same at every replica. Whoever knows the log can tell what comes. */
  random(): number;
}

/** The last command that ran on each value. Several replicas may run in one process. */
const LAST = new WeakMap<object, { index: number; nth: number }>();

/** The context of the next command on this value. Commands of one slot get different random numbers. */
export const nextContext = (value: object, at: At): CommandContext => {
  let last = LAST.get(value);
  if (last === undefined) LAST.set(value, (last = { index: at.index, nth: -1 }));
  last.nth = last.index === at.index ? last.nth + 1 : 0;
  last.index = at.index;
  return contextOf(at, last.nth);
};

/** The slot was rolled back, so its commands are counted from 0 again. */
export const resetContexts = (value: unknown): void => void LAST.delete(Object(value));

/** For the `nth` command of its slot, counted from 0: each has numbers of its own. */
export const contextOf = ({ index, time }: At, nth: number): CommandContext => {
  let chance: Sfc32 | undefined;
  return {
    index,
    time,
    random: () => {
      chance ??= new Sfc32(index ^ Math.imul(nth + 1, 0x9e3779b1), Math.floor(time) ^ Math.floor(index / 0x1_0000_0000));
      return (chance.uint32() * 0x20_0000 + (chance.uint32() >>> 11)) / 0x20_0000_0000_0000;
    },
  };
};
