import type { TraceEvent } from '../../../actor/effect.js';
import { type Ballot, compareBallots, formatBallot } from '../../../consensus/ballot.js';
import type { ChooseEvent, EraseEvent, ProposeEvent, RegisterEvent } from '../../../consensus/register/events.js';
import { decodeState } from '../../../consensus/register/state.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';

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
  /**
   * The versions of this key's deletion markers (tombstones) that acceptors have erased. The value after an erased tombstone may be derived
   * from an empty register instead.
   */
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
    if (event.event === 'propose') this.#onPropose(event);
    else if (event.event === 'choose') this.#onChoose(event);
    else if (event.event === 'erase') this.#onErase(event);
  }

  #onPropose({ key, ballot, from, state }: ProposeEvent): void {
    const { made, proposed } = this.#stateOf(key);
    const { version } = decodeState(state);
    if (version !== from) made.set(version, from);
    proposed.set(formatBallot(ballot), version);
  }

  #onErase({ key, ballot }: EraseEvent): void {
    const { erased, proposed } = this.#stateOf(key);
    erased.add(proposed.get(formatBallot(ballot)) ?? 0);
  }

  #onChoose({ key, ballot, state }: ChooseEvent): void {
    const keyState = this.#stateOf(key);
    const { version } = decodeState(state);
    const at = keyState.chosen.findIndex((other) => compareBallots(other.ballot, ballot) > 0);
    const above = at < 0 ? undefined : keyState.chosen[at];
    const below = at < 0 ? keyState.chosen.at(-1) : keyState.chosen[at - 1];
    if (below !== undefined && !descends(keyState, version, below.version)) this.#reportBrokenLineage(key, ballot, version, below);
    if (above !== undefined && !descends(keyState, above.version, version))
      this.#reportBrokenLineage(key, above.ballot, above.version, { ballot, version });
    keyState.chosen.splice(at < 0 ? keyState.chosen.length : at, 0, { ballot, version });
  }

  #reportBrokenLineage(key: string, ballot: Ballot, version: number, lower: { readonly ballot: Ballot; readonly version: number }): void {
    this.report(
      `${JSON.stringify(key)} was chosen at version ${lower.version}, ballot ${formatBallot(lower.ballot)}, and then at version ${version}, ballot ${formatBallot(ballot)}, which does not derive from it`,
    );
  }

  #stateOf(key: string): Key {
    return this.#keys.getOrInsertComputed(key, () => ({ made: new Map(), chosen: [], erased: new Set(), proposed: new Map() }));
  }
}

/** True if `version` equals `ancestor` or was derived from it by changes. */
const descends = ({ made, erased }: Pick<Key, 'made' | 'erased'>, version: number, ancestor: number): boolean => {
  for (let at = version; ;) {
    if (at === ancestor || ancestor === 0) return true;
    if (at < ancestor && at !== 0) return false;
    if (at !== 0) at = made.get(at) ?? 0;
    // The chain of versions has reached the empty register. `version` still descends from `ancestor` if the key was deleted in between: an
    // erased deletion marker (tombstone) equals `ancestor` or descends from it.
    else {
      const tombstone = [...erased].filter((other) => other >= ancestor && (version === 0 || other < version));
      return tombstone.some((other) => other === ancestor || descends({ made, erased: new Set() }, other, ancestor));
    }
  }
};
