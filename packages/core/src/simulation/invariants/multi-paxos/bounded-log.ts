import type { TraceEvent } from '../../../actor/effect.js';
import { MAX_BACKLOG_WINDOWS, MAX_QUEUED_REQUESTS } from '../../../consensus/multi-paxos/leader/phase-2/backlog.js';
import type { MultiPaxosOptions } from '../../../consensus/multi-paxos/options.js';
import type { Invariant, Observer, Report, Sample } from '../../../consensus/observer.js';
import type { ConsensusEvent, ProposeEvent } from '../../../consensus/trace-events.js';
import { EntryType, sizeOfEntry } from '../../../replication/log/entry.js';

/** The entries that a leader must propose even when its limits are reached. Only these may exceed the limits. */
interface ExemptEntries {
  /** Number of exempt slots since the node last became leader. */
  slots: number;
  /** True if one of the entries is a mark that cancels commands. There is only one at a time. */
  hasMark: boolean;
  /** The end of the slots that the leader's last phase 1 found. */
  end: number;
  /**
   * The sizes of the exempt entries by slot, across all of this incarnation's ballots. The log that cannot be truncated is counted in the
   * same way.
   */
  readonly sizes: Map<number, number>;
  /** The sum of `sizes`. */
  bytes: number;
}

/** Upper bound on the overhead of an entry and its batch, excluding the commands. */
const MAX_ENTRY_OVERHEAD_BYTES = 600;

/**
 * BoundedLog (every queue is bounded): at a leader, the proposals not yet chosen, the waiting requests, and the log that cannot be
 * truncated all stay within their limits. Checked on samples.
 */
export const boundedLog = (options: MultiPaxosOptions): Invariant => ({
  name: 'BoundedLog',
  watch: (report) => new BoundedLog(options, report),
});

class BoundedLog implements Observer {
  readonly traces = ['lead', 'propose'];
  readonly #excepted = new Map<string, ExemptEntries>();
  /** Max size of the log that cannot be truncated, excluding exempt entries. */
  readonly #mostBytes: number;

  constructor(
    private readonly options: MultiPaxosOptions,
    private readonly report: Report,
  ) {
    const { logBytes, window, commandBytes, batchBytes } = options;
    // The limit is checked when a request arrives. Requests already waiting are still proposed, and so is the one that reaches the limit.
    this.#mostBytes = logBytes + MAX_BACKLOG_WINDOWS * window.bytes + commandBytes + batchBytes + MAX_ENTRY_OVERHEAD_BYTES;
  }

  booted(node: string): void {
    this.#excepted.delete(node);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'lead') {
      const { sizes, bytes } = this.#excepted.get(node) ?? { sizes: new Map(), bytes: 0 };
      // The two extra slots are the barrier and a tick.
      this.#excepted.set(node, { slots: event.end - event.from + 2, hasMark: false, end: event.end, sizes, bytes });
    } else if (event.event === 'propose') this.#except(node, event);
  }

  #except(node: string, { first, entries }: ProposeEvent): void {
    const excepted = this.#excepted.get(node);
    if (excepted === undefined) return;
    for (const [i, entry] of entries.entries()) {
      const slot = first + i;
      const isForClient = entry.type === EntryType.Batch || entry.type === EntryType.Open;
      const size = isForClient && slot >= excepted.end ? 0 : sizeOfEntry(entry);
      // Only one membership entry is open at a time.
      const isOfMembers = entry.type === EntryType.Members || entry.type === EntryType.Settled;
      // Likewise, each switch of format or version is proposed only once.
      const isSwitch = entry.type === EntryType.Barrier && slot > excepted.end;
      const isMark = entry.type === EntryType.Tick && entry.payload.length > 0;
      const isFurther = (isOfMembers && slot >= excepted.end) || isSwitch || (isMark && !excepted.hasMark);
      if (isFurther && !excepted.sizes.has(slot)) excepted.slots++;
      excepted.hasMark ||= isMark;
      excepted.bytes += size - (excepted.sizes.get(slot) ?? 0);
      if (size > 0) excepted.sizes.set(slot, size);
      else excepted.sizes.delete(slot);
    }
  }

  sampled(node: string, { groups }: Sample): void {
    const { slots = 0, bytes = 0 } = this.#excepted.get(node) ?? {};
    for (const { open, waiting, unforgettableBytes } of Object.values(groups)) {
      this.#check(node, 'slots are proposed and not yet chosen', open, this.options.window.slots + slots);
      this.#check(node, 'requests wait', waiting, MAX_QUEUED_REQUESTS);
      this.#check(node, 'bytes of the log cannot be truncated', unforgettableBytes, this.#mostBytes + bytes);
    }
  }

  #check(node: string, what: string, found: unknown, most: number): void {
    if (typeof found === 'number' && found > most) this.report(`at ${node} ${found} ${what}; the limit is ${most}`);
  }
}
