/** Counts of keyspace hits, misses and expired keys, as DEBUG TALLY reports them. */
export type LookupCounts = readonly [hits: number, misses: number, expired: number];

/** Client statistics for the `stats` section of INFO, counted since this node started or since CONFIG RESETSTAT. */
export class ClientStats {
  connections = 0;
  refused = 0;
  commands = 0;
  /** The current second of Unix time. `#now` counts the commands in this second, and `#before` counts the commands in the previous one. */
  #second = 0;
  #now = 0;
  #before = 0;

  /** `before` holds the replica's counts at the time of the reset, which are subtracted in reports. */
  constructor(private readonly before: LookupCounts = [0, 0, 0]) {}

  /** Counts a command received at `at`, in ms since the Unix epoch. */
  command(at: number): void {
    this.#goTo(at);
    this.commands++;
    this.#now++;
  }

  /** Returns the statistics under their Redis field names. */
  told(at: number, lookupCounts: LookupCounts): Readonly<Record<string, number>> {
    this.#goTo(at);
    const [hits, misses, expired] = lookupCounts.map((count, i) => Math.max(0, count - this.before[i]!));
    return {
      total_connections_received: this.connections,
      total_commands_processed: this.commands,
      instantaneous_ops_per_sec: this.#before,
      rejected_connections: this.refused,
      expired_keys: expired!,
      evicted_keys: 0,
      keyspace_hits: hits!,
      keyspace_misses: misses!,
    };
  }

  #goTo(at: number): void {
    const second = Math.floor(at / 1000);
    if (second === this.#second) return;
    this.#before = second === this.#second + 1 ? this.#now : 0;
    [this.#second, this.#now] = [second, 0];
  }
}
