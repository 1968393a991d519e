import { majority, type Topology } from '@synod/core';
import type { ApplyEvent } from '@synod/core/consensus';
import { MembershipTracker } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';

export interface ChangeView {
  /** A short description of the membership change, such as `d joins`. */
  readonly what: string;
  readonly waitsFor?: string;
  /** Descriptions of the membership changes that are queued after this one. Changes run one at a time. */
  readonly later?: readonly string[];
}

/** The membership, as decided in the log so far. */
export interface MembersView {
  /**
   * The members' names in each era, oldest first. An era is one membership configuration: each change of the voters starts a new one, with
   * its own ballots.
   */
  readonly eras: readonly (readonly string[])[];
  /** True if the latest membership change is complete, so that the members of earlier configurations are no longer needed. */
  readonly isSettled: boolean;
  readonly change?: ChangeView;
}

/** Tracks the membership by observing the entries that nodes execute. */
export class MembershipViewBuilder {
  readonly #inLog: MembershipTracker;
  #change: ChangeView | undefined;
  #view: MembersView;

  constructor(topology: Topology) {
    this.#inLog = new MembershipTracker({ topology, quorums: majority });
    this.#view = this.#buildView();
  }

  get view(): MembersView {
    return this.#view;
  }

  /**
   * Updates the displayed membership if the trace event shows a node executing a membership entry of the log. Returns true if the displayed
   * membership has changed.
   */
  onEvent(event: TracedEvent): boolean {
    if (event.event !== 'apply' || (event as Partial<ApplyEvent>).entry === undefined) return false;
    const { newest, settled } = this.#inLog;
    this.#inLog.applied(event as TracedEvent & ApplyEvent);
    if (newest === this.#inLog.newest && settled === this.#inLog.settled) return false;
    // The pending membership change has progressed, so drop the outdated description of what it is waiting for.
    if (this.#change !== undefined) {
      const { waitsFor: _over, ...change } = this.#change;
      this.#change = change;
    }
    return this.#refresh();
  }

  /** Sets the pending change, or undefined for none. Returns true if the view has changed. */
  setPendingChange(change: ChangeView | undefined): boolean {
    if (change === this.#change) return false;
    this.#change = change;
    return this.#refresh();
  }

  #refresh(): true {
    this.#view = this.#buildView();
    return true;
  }

  #buildView(): MembersView {
    const { newest, settled } = this.#inLog;
    const eras = Array.from({ length: newest + 1 }, (_, era) => this.#namesIn(era));
    return { eras, isSettled: settled === newest, ...(this.#change !== undefined && { change: this.#change }) };
  }

  #namesIn(era: number): readonly string[] {
    return (this.#inLog.configuration(era)?.members ?? []).map(({ node }) => node);
  }
}
