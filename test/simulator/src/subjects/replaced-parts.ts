import { colocated, type Random, randomBelow } from '@synod/core';
import type { Entry, TimeoutPolicy } from '@synod/core/consensus';
import {
  backOff,
  type Confirmation,
  confirmation,
  type Election,
  election,
  type Guard,
  guard,
  HighestVotes,
  type Phase2Context,
  Proposals,
  phase2,
  picks,
  type Request,
} from '@synod/core/multi-paxos';
import type { ListClient, Subject } from '@synod/core/simulation';
import { leasedListOn } from './leased-lists.js';

// The replacements that docs/extend/protocol.md shows.

/** The node that has executed the most slots campaigns first, since it has the least to catch up on. */
export const furthestFirst: Election = ({ nodes, executed }) => [...nodes].sort((one, other) => executed(other) - executed(one));

/** Exponential backoff: doubles the delay after each lost election, and resets it once an entry is chosen. */
export class DoublingTimeout implements TimeoutPolicy {
  time: number;
  #minMs: number;

  constructor(
    private readonly bounds: { readonly min: number; readonly max: number },
    private readonly random: Random,
  ) {
    this.time = bounds.min;
    this.#minMs = bounds.min;
  }

  jittered(): number {
    return this.time + randomBelow(this.random, Math.ceil(this.time / 2));
  }

  recordRoundTrip(ms: number): void {
    this.#minMs = Math.min(Math.max(this.bounds.min, 2 * ms), this.bounds.max);
    this.time = Math.max(this.time, this.#minMs);
  }

  preempted(): void {
    this.time = Math.min(2 * this.time, this.bounds.max);
  }

  progressed(): void {
    this.time = this.#minMs;
  }
}

/** Reports the number of slots that the previous leader left open. */
export class OpenSlotReporter extends HighestVotes {
  constructor(private readonly tell: (open: number) => void) {
    super();
  }

  override made(): ReadonlyMap<number, Entry> {
    const found = super.made();
    this.tell(found.size);
    return found;
  }
}

/** Sends each proposal to all acceptors at once, and measures how long it takes until a quorum has voted for it. */
export class TimedProposals extends Proposals {
  readonly #startedAt = new Map<number, number>();

  constructor(private readonly term: Phase2Context) {
    super(term);
  }

  override propose(entries: readonly Entry[]): void {
    for (let slot = this.next; slot < this.next + entries.length; slot++) this.#startedAt.set(slot, this.term.context.now());
    super.propose(entries);
  }

  override accepted(node: string, first: number, count: number): void {
    const { commit } = this;
    super.accepted(node, first, count);
    for (let slot = commit; slot < this.commit; slot++) {
      const { context } = this.term;
      context.meter?.duration('phase 2', context.now() - (this.#startedAt.get(slot) ?? context.now()));
      this.#startedAt.delete(slot);
    }
  }
}

/** Uses a quorum instead of a lease for reads while the clock of this machine is not synchronized. */
export const whileSynchronized =
  (isSynchronized: () => boolean): Confirmation =>
  () =>
    isSynchronized() ? 'lease' : 'index';

/** Limits the batches per second from each node, and exposes the waiting nodes as a gauge. */
export class RateLimit implements Guard {
  readonly #taken = new Map<string, number>();
  #second = 0;

  constructor(
    private readonly most: number,
    private readonly context: Pick<Phase2Context['context'], 'now' | 'gauges'>,
  ) {}

  takes({ origin }: Request): boolean {
    const second = Math.floor(this.context.now() / 1000);
    if (second !== this.#second) this.#taken.clear();
    this.#second = second;
    const taken = (this.#taken.get(origin) ?? 0) + 1;
    this.#taken.set(origin, taken);
    this.context.gauges.limited = [...this.#taken].filter(([, count]) => count > this.most).map(([node]) => node);
    return taken <= this.most;
  }
}

/** The list with lease reads, and with all these replacements. */
export const replacedListOn = (nodes: readonly string[]): Subject<ListClient> =>
  leasedListOn(colocated(nodes), () => {
    let asked = 0;
    return [
      election(furthestFirst),
      backOff((bounds, random) => new DoublingTimeout(bounds, random)),
      picks(() => new OpenSlotReporter(() => {})),
      phase2((term) => new TimedProposals(term)),
      confirmation(whileSynchronized(() => ++asked % 3 > 0)),
      guard(({ context }) => new RateLimit(50, context)),
    ];
  });
