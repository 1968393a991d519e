import type { TraceEvent } from '../../../actor/effect.js';
import { type Ballot, compareBallots, formatBallot } from '../../../consensus/ballot.js';
import type { Invariant, Observer, Report } from '../../../consensus/observer.js';
import type { ChooseEvent, EraseEvent, ProposeEvent, RegisterEvent } from '../../../consensus/register/events.js';
import { decodeState } from '../../../consensus/register/state.js';

/**
 * The Lineage invariant (Rystsov, CASPaxos, appendix A): of two chosen states of a key, the one at the higher ballot was derived from the
 * other by one or more changes.
 */
export const lineage: Invariant = { name: 'Lineage', watch: (report) => new Lineage(report) };

interface Key {
  /** Maps the version of each state to the version that it was derived from. */
  readonly made: Map<number, number>;
  /** The chosen versions, in ascending ballot order. */
  readonly chosen: { readonly ballot: Ballot; readonly version: number }[];
  /** Versions of erased tombstones, which may be followed by a state derived from an empty register. */
  readonly erased: Set<number>;
  /** The version proposed at each ballot. */
  readonly proposed: Map<string, number>;
}

class Lineage implements Observer {
  readonly traces = ['propose', 'choose', 'erase'];
  readonly #keys = new Map<string, Key>();

  constructor(private readonly report: Report) {}

  traced(_node: string, traced: TraceEvent): void {
    const event = traced as RegisterEvent;
    if (event.event === 'propose') this.#proposed(event);
    else if (event.event === 'choose') this.#chosen(event);
    else if (event.event === 'erase') this.#erased(event);
  }

  #proposed({ key, ballot, from, state }: ProposeEvent): void {
    const { made, proposed } = this.#key(key);
    const { version } = decodeState(state);
    if (version !== from) made.set(version, from);
    proposed.set(formatBallot(ballot), version);
  }

  #erased({ key, ballot }: EraseEvent): void {
    const { erased, proposed } = this.#key(key);
    erased.add(proposed.get(formatBallot(ballot)) ?? 0);
  }

  #chosen({ key, ballot, state }: ChooseEvent): void {
    const known = this.#key(key);
    const { version } = decodeState(state);
    const at = known.chosen.findIndex((other) => compareBallots(other.ballot, ballot) > 0);
    const above = at < 0 ? undefined : known.chosen[at];
    const below = at < 0 ? known.chosen.at(-1) : known.chosen[at - 1];
    if (below !== undefined && !descends(known, version, below.version)) this.#lost(key, ballot, version, below);
    if (above !== undefined && !descends(known, above.version, version)) this.#lost(key, above.ballot, above.version, { ballot, version });
    known.chosen.splice(at < 0 ? known.chosen.length : at, 0, { ballot, version });
  }

  #lost(key: string, ballot: Ballot, version: number, lower: { readonly ballot: Ballot; readonly version: number }): void {
    this.report(
      `${JSON.stringify(key)} was chosen at version ${lower.version}, ballot ${formatBallot(lower.ballot)}, and then at version ${version}, ballot ${formatBallot(ballot)}, which does not derive from it`,
    );
  }

  #key(key: string): Key {
    let known = this.#keys.get(key);
    if (known === undefined) this.#keys.set(key, (known = { made: new Map(), chosen: [], erased: new Set(), proposed: new Map() }));
    return known;
  }
}

/** True if `version` equals `ancestor` or was derived from it by changes. */
const descends = ({ made, erased }: Key, version: number, ancestor: number): boolean => {
  for (let at = version; ; ) {
    if (at === ancestor || ancestor === 0) return true;
    if (at < ancestor && at !== 0) return false;
    if (at !== 0) at = made.get(at) ?? 0;
    // The state was derived from an empty register. Either the key was never written before, or an erased tombstone equals or descends from
    // `ancestor`.
    else {
      const tombstone = [...erased].filter((other) => other >= ancestor && (version === 0 || other < version));
      return tombstone.some(
        (other) => other === ancestor || descends({ made, erased: new Set(), chosen: [], proposed: new Map() }, other, ancestor),
      );
    }
  }
};
