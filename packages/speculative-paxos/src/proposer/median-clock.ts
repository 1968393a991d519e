import type { ActorContext } from '@synod/core/consensus';
import { lowerMedian } from '@synod/core/internal';

interface ClockSample {
  /** The member's wall clock reading, in ms since 1970. */
  readonly time: number;
  /** When the member's clock reading arrived here, in ms on this node's monotonic clock. */
  readonly at: number;
}

/**
 * Provides the timestamps of commands: the lower median of the members' clocks, which tolerates clock skew. A state machine's time never
 * goes back, so a single fast clock would otherwise advance it permanently for all nodes.
 */
export class MedianClock {
  readonly #samples = new Map<string, ClockSample>();
  readonly #answered = new Set<string>();

  /** `majority` is the number of members that must reply before this clock is ready to timestamp commands. */
  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'wallClock'>,
    private readonly majority: number,
  ) {}

  /**
   * Records that a member has answered the proposer's `hello`. That counts toward `isReady`, even if the member did not report its clock.
   */
  recordReply(node: string): void {
    this.#answered.add(node);
  }

  recordClock(node: string, time: number): void {
    this.#samples.set(node, { time, at: this.context.now() });
  }

  /**
   * True once a majority has replied. Commands and queries wait for that indefinitely, since they could not get a result without a majority
   * anyway.
   */
  get isReady(): boolean {
    return this.#answered.size >= this.majority;
  }

  /**
   * Returns the timestamp for a new command. Members of older versions do not report their clocks, so this node's clock is included if
   * fewer than a majority have.
   */
  now(): number {
    const now = this.context.now();
    const clocks = Array.from(this.#samples.values(), ({ time, at }) => time + now - at);
    if (clocks.length < this.majority) clocks.push(this.context.wallClock());
    return Math.floor(lowerMedian(clocks) as number);
  }
}
