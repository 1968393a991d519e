/** Interval in ms at which a full peer is asked whether it still is. A client whose commands are refused sends it nothing else. */
export const FULL_PEER_POLL_INTERVAL_MS = 500;
/** Polls are counted instead of time, so that a suspended client keeps its reports. */
const MAX_UNANSWERED_POLLS = 6;

/** The peers that have reported full memory. A report expires unless the peer confirms it. */
export class FullPeers {
  /** The number of polls since each peer's last report. */
  readonly #polls = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#polls.size === 0;
  }

  has(node: string): boolean {
    return this.#polls.has(node);
  }

  record(node: string, isFull: boolean): void {
    if (isFull) this.#polls.set(node, 0);
    else this.#polls.delete(node);
  }

  /** Drops the expired reports, and returns the peers to poll. */
  startPoll(): readonly string[] {
    for (const [node, polls] of this.#polls)
      if (polls < MAX_UNANSWERED_POLLS) this.#polls.set(node, polls + 1);
      else this.#polls.delete(node);
    return [...this.#polls.keys()];
  }
}
