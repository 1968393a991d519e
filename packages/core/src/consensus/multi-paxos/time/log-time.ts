import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { LogClock } from '../../log-clock.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { Clocks } from './clocks.js';

/** Log time is wrong if it is this far from the clocks, ms. */
const FAR = 2000;

/** The log time of an active leader, which stamps its proposals with it. */
export class LeaderTime {
  readonly #clock: LogClock;
  #wrong: 'ahead' | 'behind' | undefined;

  /** `last`: the latest log time in the log. `time`: what it should be now, as phase 1 has told. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly clocks: Clocks,
    last: number,
    time: number,
  ) {
    this.#clock = new LogClock(last, time, context.now());
  }

  /** The log time now. */
  stamp(): number {
    return this.#clock.stamp(this.clocks.time, this.context.now());
  }

  /** By how many ms it is ahead of the clock of this node. */
  get ahead(): number {
    return this.stamp() - Math.floor(this.context.wallClock());
  }

  /** `wall`: the time of day, which is right. Returns by how many ms log time went forward. */
  believe(wall: number): number {
    return this.#clock.believe(wall, this.context.now());
  }

  /** Called with each heartbeat. */
  look(): void {
    this.#compare(this.stamp() - this.clocks.time);
  }

  /**
   * A wrong clock of an earlier leader may have put log time ahead: it never goes back, but runs slower until the clocks have caught up. It falls behind
   * if all clocks are set forward, or all machines were suspended: it must not believe them at once, since everything would expire if they were wrong.
   */
  #compare(ahead: number): void {
    const wrong = ahead > FAR ? 'ahead' : ahead < -FAR ? 'behind' : undefined;
    if (wrong === this.#wrong) return;
    this.#wrong = wrong;
    if (wrong === undefined) return this.effects.notify({ event: 'log time right again' });
    const by = Math.round(Math.abs(ahead));
    const seconds = Math.round(by / 1000);
    const reason =
      wrong === 'ahead'
        ? `log time is ${seconds} s ahead of the clocks, as a wrong clock had it once: absolute deadlines come early until it has found back, in about ${8 * seconds} s`
        : `log time is ${seconds} s behind the clocks, because these were set forward, all machines were suspended, or messages of the last leader came late: deadlines come late until it has caught up, in about ${8 * seconds} s; if the clocks are right and you cannot wait, call node.believeClocks() at the node that leads`;
    if (wrong === 'ahead') this.effects.notify({ event: 'log time ahead', by, reason });
    else this.effects.notify({ event: 'log time behind', by, reason });
    this.context.logger.warn(reason);
  }
}
