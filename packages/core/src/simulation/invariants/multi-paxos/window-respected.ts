import type { TraceEvent } from '../../../actor/effect.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';

/**
 * WindowRespected (van Renesse and Altinbuken, Paxos Made Moderately Complex, §2.1, WINDOW): a leader proposes client entries only in slots
 * less than `slots` above its commit index. These entries are exempt:
 * - entries found by phase 1, which were in the windows of earlier leaders and must be proposed again in their slots;
 * - no-ops, which only fill the gaps between them;
 * - ticks, of which only one is in flight at a time, and which must not wait for a full window.
 */
export const windowRespected = (slots: number): Invariant => ({
  name: 'WindowRespected',
  watch: (report) => new WindowRespected(slots, report),
});

class WindowRespected implements Observer {
  readonly traces = ['lead', 'propose'];
  /** By leader, the slot after the last one in which its phase 1 found a vote. Proposals below it are exempt from the window. */
  readonly #phase1Ends = new Map<string, number>();

  constructor(
    private readonly slots: number,
    private readonly report: Report,
  ) {}

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'lead') this.#phase1Ends.set(node, event.end);
    if (event.event !== 'propose') return;
    const { first, entries, commit } = event;
    const phase1End = this.#phase1Ends.get(node) ?? 0;
    if (first + entries.length <= Math.max(phase1End, commit + this.slots)) return;
    for (const [i, { type }] of entries.entries()) {
      const slot = first + i;
      if (slot >= phase1End && slot >= commit + this.slots && (type === EntryType.Batch || type === EntryType.Open))
        return this.report(
          `${node} proposes in slot ${slot} for a client, but knows only the slots below ${commit} to be chosen: the window is ${this.slots} slots`,
        );
    }
  }
}
