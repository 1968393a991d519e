/** Counts of keyspace hits, misses and expired keys, as DEBUG TALLY reports them. */
export type LookupCounts = readonly [hits: number, misses: number, expired: number];

/** Client statistics for the `stats` section of INFO, counted since this node started or since CONFIG RESETSTAT. */
export class ClientStats {
  connections = 0;
  refused = 0;
  commands = 0;
  /** The second of Unix time that `#commandsThisSecond` refers to. */
  #second = 0;
  #commandsThisSecond = 0;
  /** Number of commands received in the previous whole second, from which INFO reports the command rate. */
  #commandsLastSecond = 0;

  /**
   * `baseline` holds the replica's counts of hits, misses and expired keys at the last CONFIG RESETSTAT. Reports subtract them, so that
   * they start from zero.
   */
  constructor(private readonly baseline: LookupCounts = [0, 0, 0]) {}

  /** Counts a command received at `at`, in ms since the Unix epoch. */
  countCommand(at: number): void {
    this.#advanceTo(at);
    this.commands++;
    this.#commandsThisSecond++;
  }

  /** Returns the statistics under their Redis field names. */
  report(at: number, lookupCounts: LookupCounts): Readonly<Record<string, number>> {
    this.#advanceTo(at);
    const [hits, misses, expired] = lookupCounts.map((count, i) => Math.max(0, count - this.baseline[i]!));
    return {
      total_connections_received: this.connections,
      total_commands_processed: this.commands,
      instantaneous_ops_per_sec: this.#commandsLastSecond,
      rejected_connections: this.refused,
      expired_keys: expired!,
      evicted_keys: 0,
      keyspace_hits: hits!,
      keyspace_misses: misses!,
    };
  }

  #advanceTo(at: number): void {
    const second = Math.floor(at / 1000);
    if (second === this.#second) return;
    this.#commandsLastSecond = second === this.#second + 1 ? this.#commandsThisSecond : 0;
    [this.#second, this.#commandsThisSecond] = [second, 0];
  }
}
