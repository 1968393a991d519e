import { colocated } from '@synod/core';
import type { Entry } from '@synod/core/consensus';
import type { ListClient, Subject } from '@synod/core/simulation';
import { type CoordinatorContext, coordinator, type FastMode, FastPhase2, fastMode, type RecoveryRule, recovery } from '@synod/fast-paxos';
import { small } from './common.js';
import { fastListOn } from './fast-lists.js';

// The replacements that packages/fast-paxos/README.md shows.

/** A recovery rule that prefers a command from the given node in a collision. */
export const favouring =
  (node: string): RecoveryRule =>
  ({ votes }) =>
    votes.find(({ value }) => value.origin === node) ?? votes[0];

/** A fast mode that is disabled at the first collision, and enabled again after a pause. */
export class CloseOnFirstCollision implements FastMode {
  #hasCollided = false;
  #closedAt = Number.NEGATIVE_INFINITY;

  /** `pause` is in ms. */
  constructor(private readonly pause: number) {}

  reasonToClose(now: number): string | undefined {
    if (this.#hasCollided) return 'two commands have collided';
    return now < this.#closedAt + this.pause ? 'it was closed a moment ago' : undefined;
  }

  decided(how: 'fast' | 'after a collision'): void {
    this.#hasCollided ||= how === 'after a collision';
  }

  closed(now: number): void {
    this.#hasCollided = false;
    this.#closedAt = now;
  }
}

/** Counts the slots in which two nodes propose, as a metric. If that happens constantly, clients should use a single node. */
export class CollisionCounter extends FastPhase2 {
  /** The first proposer of each slot. */
  readonly #first = new Map<number, string>();

  constructor(private readonly term: CoordinatorContext) {
    super(term);
  }

  override proposed(first: number, entries: readonly Entry[]): void {
    for (const [i, { origin }] of entries.entries()) {
      const rival = this.#first.get(first + i) ?? origin;
      if (rival !== origin) this.term.context.meter?.count('fast paxos.rivals');
      this.#first.set(first + i, rival);
    }
    super.proposed(first, entries);
    for (const slot of this.#first.keys()) if (slot < this.commit) this.#first.delete(slot);
  }
}

/** The list over Fast Paxos, with all these replacements. */
export const replacedFastListOn = (nodes: readonly string[]): Subject<ListClient> => {
  const placed = colocated(nodes);
  const parts = () => [
    recovery(favouring('b')),
    fastMode(() => new CloseOnFirstCollision(200)),
    coordinator((term) => new CollisionCounter(term)),
  ];
  return fastListOn(placed, { ...small(placed), fast: { steps: 2, timeout: 60 } }, undefined, parts);
};
