import { majority, type Topology } from '@synod/core';
import type { ApplyEvent } from '@synod/core/consensus';
import { MembersInLog } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';

/** A human-readable description of a requested membership change. */
export interface ChangeView {
  /** The change, such as `d joins`. */
  readonly what: string;
  readonly waitsFor?: string;
  /** The changes that are queued after this one. They run one at a time. */
  readonly later?: readonly string[];
}

/** The membership, as decided in the log so far. */
export interface MembersView {
  /** The members' names, by era. Each change of the voters starts a new era, whose ballots use its members. */
  readonly eras: readonly (readonly string[])[];
  /** True if the reconfiguration is complete, so that the members of earlier eras are not needed. */
  readonly isSettled: boolean;
  readonly change?: ChangeView;
}

/** Tracks the membership by observing the entries that nodes execute. */
export class MembersPicture {
  readonly #inLog: MembersInLog;
  #change: ChangeView | undefined;
  #view: MembersView;

  constructor(topology: Topology) {
    this.#inLog = new MembersInLog({ topology, quorums: majority });
    this.#view = this.#seen();
  }

  get view(): MembersView {
    return this.#view;
  }

  /** Processes a trace event. Returns true if the view has changed. */
  tell(event: TracedEvent): boolean {
    if (event.event !== 'apply' || (event as Partial<ApplyEvent>).entry === undefined) return false;
    const { newest, settled } = this.#inLog;
    this.#inLog.applied(event as TracedEvent & ApplyEvent);
    if (newest === this.#inLog.newest && settled === this.#inLog.settled) return false;
    // The change has progressed, so its `waitsFor` is out of date.
    if (this.#change !== undefined) {
      const { waitsFor: _over, ...change } = this.#change;
      this.#change = change;
    }
    return this.#look();
  }

  /** Sets the pending change, or undefined for none. Returns true if the view has changed. */
  waits(change: ChangeView | undefined): boolean {
    if (change === this.#change) return false;
    this.#change = change;
    return this.#look();
  }

  #look(): true {
    this.#view = this.#seen();
    return true;
  }

  #seen(): MembersView {
    const { newest, settled } = this.#inLog;
    const eras = Array.from({ length: newest + 1 }, (_, era) => this.#namesIn(era));
    return { eras, isSettled: settled === newest, ...(this.#change !== undefined && { change: this.#change }) };
  }

  #namesIn(era: number): readonly string[] {
    return (this.#inLog.configuration(era)?.members ?? []).map(({ node }) => node);
  }
}
