import type { TraceEvent } from '@synod/core/consensus';
import type { Invariant, Observer, Report } from '@synod/core/simulation';
import type { Hash } from '../acceptor/history.js';
import type { SpeculativeEvent } from '../events.js';

/**
 * ChosenSame: every log that an acceptor knows to be chosen, or whose result a caller has received, is a prefix of one log, and no acceptor
 * rolls it back.
 */
export const chosenSame: Invariant = { name: 'ChosenSame', watch: (report) => new ChosenSame(report) };

class ChosenSame implements Observer {
  readonly traces = ['choose', 'told', 'install', 'take back'];
  /** The hash of the log after each slot. */
  readonly #hashes = new Map<number, Hash>();
  /** Number of commands that each acceptor knows to be chosen, in its current incarnation. */
  readonly #known = new Map<string, number>();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#known.delete(node);
  }

  traced(node: string, event: TraceEvent): void {
    const told = event as SpeculativeEvent;
    switch (told.event) {
      case 'choose':
        for (const [i, hash] of told.hashes.entries()) this.#check(node, told.from + i, hash);
        this.#known.set(node, told.from + told.hashes.length);
        break;
      case 'install':
        this.#check(node, told.length - 1, told.hash);
        this.#known.set(node, told.length);
        break;
      case 'told':
        // A hash of 0 marks a command that was chosen so long ago that its slot is truncated.
        if (told.hash !== 0) this.#check(node, told.slot, told.hash);
        break;
      case 'take back':
        this.#keeps(node, told.from);
    }
  }

  #keeps(node: string, from: number): void {
    const chosen = this.#known.get(node) ?? 0;
    if (from < chosen) this.report(`${node} rolls back its log from slot ${from}, although it knows that ${chosen} commands are chosen`);
  }

  #check(node: string, slot: number, hash: Hash): void {
    const known = this.#hashes.get(slot);
    if (known === undefined) this.#hashes.set(slot, hash);
    else if (known !== hash) this.report(`${node} considers log ${hash} chosen up to slot ${slot}, but ${known} was chosen before`);
  }
}
