import type { TraceEvent } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import type { Hash } from '../acceptor/hash-chained-log.js';
import type { SpeculativeEvent } from '../events.js';

/**
 * ChosenSame: every log that an acceptor knows to be chosen, or whose result a caller has received, is a prefix of one log, and no acceptor
 * rolls it back.
 */
export const chosenSame: Invariant = { name: 'ChosenSame', watch: (report) => new ChosenSame(report) };

class ChosenSame implements Observer {
  readonly traces = ['choose', 'told', 'install', 'take back'];
  /** The first hash reported for the chosen log up to each slot. All later reports for that slot must agree with it. */
  readonly #hashes = new Map<number, Hash>();
  /** Number of commands that each acceptor knows to be chosen, in its current incarnation. */
  readonly #chosenLengths = new Map<string, number>();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#chosenLengths.delete(node);
  }

  traced(node: string, event: TraceEvent): void {
    const typedEvent = event as SpeculativeEvent;
    switch (typedEvent.event) {
      case 'choose':
        for (const [i, hash] of typedEvent.hashes.entries()) this.#check(node, typedEvent.from + i, hash);
        this.#chosenLengths.set(node, typedEvent.from + typedEvent.hashes.length);
        break;
      case 'install':
        this.#check(node, typedEvent.length - 1, typedEvent.hash);
        this.#chosenLengths.set(node, typedEvent.length);
        break;
      case 'told':
        // A hash of 0 marks a command that was chosen so long ago that its slot is truncated.
        if (typedEvent.hash !== 0) this.#check(node, typedEvent.slot, typedEvent.hash);
        break;
      case 'take back':
        this.#checkRollback(node, typedEvent.from);
    }
  }

  #checkRollback(node: string, from: number): void {
    const chosen = this.#chosenLengths.get(node) ?? 0;
    if (from < chosen) this.report(`${node} rolls back its log from slot ${from}, although it knows that ${chosen} commands are chosen`);
  }

  #check(node: string, slot: number, hash: Hash): void {
    const previous = this.#hashes.get(slot);
    if (previous === undefined) this.#hashes.set(slot, hash);
    else if (previous !== hash) this.report(`${node} considers log ${hash} chosen up to slot ${slot}, but ${previous} was chosen before`);
  }
}
