import { type Entry, EntryType } from '@synod/core/consensus';
import type { Reading } from '@synod/core/internal/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { BATCH_NAMES } from './text-patterns.js';

/** Max number of batches whose contents are retained. */
const MAX_BATCHES = 20_000;

/**
 * Replaces batch numbers in event descriptions with the commands that the batches contain. Log protocols describe a batch only by its
 * number, which means nothing to the user.
 */
export class BatchDescriptions {
  readonly #texts = new Map<string, string>();

  /**
   * Stores the commands of each batch that a trace event carries, so that later descriptions can show them. A batch first appears at the
   * node whose client submits it.
   */
  onEvent(event: TracedEvent, cellsIn: Reading['cellsIn']): void {
    const entries = entriesIn(event);
    if (entries.length === 0) return;
    const cells = cellsIn({ ...event, first: 0, entries } as TracedEvent);
    for (const [i, { seq, session, payload }] of entries.entries()) {
      const text = cells[i]?.text;
      // A proposer resends an expired batch without its commands, to learn its outcome.
      if (text !== undefined && session > 0 && payload.length > 0) this.#texts.set(`${seq} ${session}`, text);
      if (this.#texts.size > MAX_BATCHES) this.#texts.delete(this.#texts.keys().next().value as string);
    }
  }

  expandBatchNames(description: string): string {
    return description.replace(BATCH_NAMES, (name, seq, session) => this.#texts.get(`${seq} ${session}`) ?? name);
  }
}

const entriesIn = (event: TracedEvent): readonly Entry[] => {
  if (event.event === 'request' && 'seq' in event) return [{ ...event, type: EntryType.Batch } as unknown as Entry];
  return (event as { readonly entries?: readonly Entry[] }).entries ?? [];
};
