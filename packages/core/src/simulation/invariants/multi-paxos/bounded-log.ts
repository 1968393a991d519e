import type { TraceEvent } from '../../../actor/effect.js';
import { MAX_BACKLOG_WINDOWS, MAX_QUEUED_REQUESTS } from '../../../consensus/multi-paxos/leader/phase-2/backlog.js';
import type { MultiPaxosOptions } from '../../../consensus/multi-paxos/shared/options.js';
import type { Invariant, Observer, Report, Sample } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent, ProposeEvent } from '../../../consensus/trace-events.js';
import { EntryType, sizeOfEntry } from '../../../replication/log/entry.js';
import type { ClosedGroupStatus } from '../../../status/closed-status.js';

/** The entries that a leader must propose even when its limits are reached. Only these may exceed the limits. */
interface ExemptEntries {
  /** How many unchosen proposals the leader may have beyond its configured limit (window). Counted since the node last became leader. */
  slots: number;
  /**
   * True if the leader has proposed an entry that cancels commands of an earlier slot (a mark). Marks together may exceed the limit on
   * unchosen proposals by only one slot, because only one is in flight at a time.
   */
  hasMark: boolean;
  /** The slot after the last one in which the leader's latest phase 1 found a vote. */
  end: number;
  /**
   * By slot, the size in bytes of each entry that may exceed the leader's limits. Kept until the node restarts, even across ballots,
   * because the leader counts its untruncated log in the same way.
   */
  readonly sizes: Map<number, number>;
  /** Total size in bytes of the entries that may exceed the leader's limits: the sum of `sizes`. */
  bytes: number;
}

/** Upper bound on the overhead of an entry and its batch, excluding the commands. */
const MAX_ENTRY_OVERHEAD_BYTES = 600;

/**
 * BoundedLog: whenever a leader's status is sampled, its unchosen proposals, its waiting requests, and the part of its log that cannot be
 * truncated yet all stay within their limits.
 */
export const boundedLog = (options: MultiPaxosOptions): Invariant => ({
  name: 'BoundedLog',
  watch: (report) => new BoundedLog(options, report),
});

class BoundedLog implements Observer {
  readonly traces = ['lead', 'propose'];
  readonly #exempt = new Map<string, ExemptEntries>();
  /** Max size in bytes of the part of a leader's log that cannot be truncated yet, not counting the entries that may exceed its limits. */
  readonly #maxBytes: number;

  constructor(
    private readonly options: MultiPaxosOptions,
    private readonly report: Report,
  ) {
    const { logBytes, window, commandBytes, batchBytes } = options;
    // Allow the log to exceed `logBytes`. A leader checks that limit only when a request arrives, so it still proposes the requests that
    // are already waiting, and the request that reaches the limit.
    this.#maxBytes = logBytes + MAX_BACKLOG_WINDOWS * window.bytes + commandBytes + batchBytes + MAX_ENTRY_OVERHEAD_BYTES;
  }

  booted(node: string): void {
    this.#exempt.delete(node);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'lead') {
      const { sizes, bytes } = this.#exempt.get(node) ?? { sizes: new Map(), bytes: 0 };
      // A new leader may exceed its limit on unchosen proposals by the slots that it recovered in phase 1, plus two: its first new entry
      // (barrier), and one entry that only advances the log's clock (tick).
      this.#exempt.set(node, { slots: event.end - event.from + 2, hasMark: false, end: event.end, sizes, bytes });
    } else if (event.event === 'propose') this.#recordExempt(node, event);
  }

  #recordExempt(node: string, { first, entries }: ProposeEvent): void {
    const exempt = this.#exempt.get(node);
    if (exempt === undefined) return;
    for (const [i, entry] of entries.entries()) {
      const slot = first + i;
      const isForClient = entry.type === EntryType.Batch || entry.type === EntryType.Open;
      const size = isForClient && slot >= exempt.end ? 0 : sizeOfEntry(entry);
      // A membership entry may exceed the leader's limit on unchosen proposals, because only one is in flight at a time.
      const isMembership = entry.type === EntryType.Members || entry.type === EntryType.Settled;
      // An entry that switches the log format or the state machine version may exceed the leader's limit on unchosen proposals, because
      // each switch is proposed only once.
      const isSwitch = entry.type === EntryType.Barrier && slot > exempt.end;
      const isMark = entry.type === EntryType.Tick && entry.payload.length > 0;
      const needsExtraSlot = (isMembership && slot >= exempt.end) || isSwitch || (isMark && !exempt.hasMark);
      if (needsExtraSlot && !exempt.sizes.has(slot)) exempt.slots++;
      exempt.hasMark ||= isMark;
      exempt.bytes += size - (exempt.sizes.get(slot) ?? 0);
      if (size > 0) exempt.sizes.set(slot, size);
      else exempt.sizes.delete(slot);
    }
  }

  sampled(node: string, { groups }: Sample): void {
    const { slots = 0, bytes = 0 } = this.#exempt.get(node) ?? {};
    for (const { open, waiting, unforgettableBytes } of Object.values<ClosedGroupStatus>(groups)) {
      this.#check(node, 'slots are proposed and not yet chosen', open, this.options.window.slots + slots);
      this.#check(node, 'requests wait', waiting, MAX_QUEUED_REQUESTS);
      this.#check(node, 'bytes of the log cannot be truncated', unforgettableBytes, this.#maxBytes + bytes);
    }
  }

  #check(node: string, what: string, found: unknown, limit: number): void {
    if (typeof found === 'number' && found > limit) this.report(`at ${node} ${found} ${what}; the limit is ${limit}`);
  }
}
