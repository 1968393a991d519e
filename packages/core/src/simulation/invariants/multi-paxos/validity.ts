import type { TraceEvent } from '../../../actor/effect.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { digestBytes } from '../../../encoding/digest.js';
import { type Entry, EntryType, versionOf } from '../../../replication/log/entry.js';
import { declarationOf, initialPartOf } from '../../../replication/log/initial-state-assembler.js';
import { skippedCommandsIn } from '../../../replication/log/skipped-commands.js';
import { describeEntry } from '../ballots/entry-digests.js';

/**
 * Validity (Lamport, Paxos Made Simple, §2.1: only a value that has been proposed may be chosen): every chosen entry is one of these:
 * - a batch that a proposer built from its clients' commands, byte for byte;
 * - the opening of a session that a proposer requested;
 * - a request for the outcome of a batch whose deadline has passed;
 * - an entry of the leader's own: a no-op, a tick (which may mark commands as having no effect), a barrier, or a membership entry.
 */
export const validity: Invariant = { name: 'Validity', watch: (report) => new Validity(report) };

/** The batches of one session. */
interface Requests {
  /** The payload digest of each batch of commands that the client session submitted, by the batch's sequence number. */
  readonly digests: Map<number, number>;
  /** The session's batches with a lower sequence number were acknowledged, so their digests are no longer kept. */
  floor: number;
}

class Validity implements Observer {
  readonly traces = ['request', 'choose'];
  readonly #sessions = new Map<number, Requests>();
  readonly #nonces = new Set<number>();

  constructor(private readonly report: Report) {}

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'request') {
      if (event.seq === 0) this.#nonces.add(digestBytes(event.payload));
      else this.#requestsOf(event.session).digests.set(event.seq, digestBytes(event.payload));
    } else if (event.event === 'choose') {
      for (const [i, entry] of event.entries.entries())
        if (!this.#isValid(entry))
          this.report(`${node} considered ${describeEntry(entry)} chosen in slot ${event.first + i}, which no client requested`);
    }
  }

  #isValid(entry: Entry): boolean {
    const { type, time, session, seq, floor, payload, until } = entry;
    if (type === EntryType.Open) return this.#nonces.has(digestBytes(payload));
    // A leader's first new entry (barrier) is valid if its payload is one byte, or if it also names a state machine version to activate, or
    // holds a part of the initial state.
    if (type === EntryType.Barrier)
      return payload.length === 1 || (versionOf(entry) ?? 0) > 1 || (initialPartOf(entry) ?? declarationOf(entry)) !== undefined;
    // Accept any non-empty membership entry here, because the ConfigByLog and SettledTrue invariants check its content.
    if (type === EntryType.Members || type === EntryType.Settled) return payload.length > 0;
    if (type === EntryType.Tick && payload.length > 0) return skippedCommandsIn(entry) !== undefined;
    if (type !== EntryType.Batch) return payload.length === 0;
    if (payload.length === 0 && until !== undefined && until < time) return floor <= seq;
    const requests = this.#requestsOf(session);
    const digest = requests.digests.get(seq);
    if (digest === undefined) return seq < requests.floor;
    if (digest !== digestBytes(payload) || floor > seq) return false;
    for (; requests.floor < floor; requests.floor++) requests.digests.delete(requests.floor);
    return true;
  }

  #requestsOf(session: number): Requests {
    return this.#sessions.getOrInsertComputed(session, () => ({ digests: new Map(), floor: 1 }));
  }
}
