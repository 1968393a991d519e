import type { Step as Ballot, TraceEvent } from '@synod/core/consensus';
import type { Invariant } from '@synod/core/simulation';

/** The observed state of a node. */
interface ObservedNodeState {
  up: boolean;
  promised: string;
  leads: string;
}

/** The fields that the ballot events of all protocols have in common. */
interface BallotEvent extends TraceEvent {
  /** Set if ballots belong to an instance. */
  readonly ballot?: Ballot | number;
  readonly view?: number;
  readonly reason?: string;
  /** The position of a vote: slots starting at `first` or `from`, one slot, an instance or a register. A single decree has none. */
  readonly first?: number;
  readonly from?: number;
  readonly slot?: number;
  readonly instance?: number;
  readonly key?: string;
  readonly entries?: readonly { readonly type: number }[];
  readonly hashes?: readonly unknown[];
  readonly hash?: unknown;
}

/** The state of a node at a position where it votes, commits or executes. */
const SAYS: readonly string[] = ['vote', 'commit', 'execute'];

/** Formats a ballot as a string that sorts in ballot order. */
const named = (ballot: Ballot | number | undefined): string => {
  if (ballot === undefined) return '';
  if (typeof ballot === 'number') return String(ballot).padStart(15, '0');
  const { round, node, step = 0 } = ballot;
  return `${String(round).padStart(15, '0')}.${node}${step}`;
};

/** Only this many of the newest positions at which nodes differ are considered. */
const PLACES = 8;
/** A log entry that holds commands. */
const BATCH = 3;

/**
 * State abstraction: names the states of a world, so that a search can recognize new ones. A name describes how the votes, promises and
 * leaders of the nodes relate to each other. It omits node names and the number of votes.
 */
export class StateAbstraction {
  readonly #nodes = new Map<string, ObservedNodeState>();
  /** The state of each node, for each position at which the nodes differ. */
  readonly #statesByPosition = new Map<number | string, Map<string, string>>();
  readonly #happened = new Set<string>();
  /** All slots below this one are chosen. */
  #chosen = 0;

  readonly invariant: Invariant = {
    name: 'Landmarks',
    watch: () => ({
      traced: (node, event) => this.#traced(node, event),
      booted: (node) => {
        this.#of(node).up = true;
      },
      crashed: (node) => {
        const standing = this.#of(node);
        standing.up = false;
        standing.leads = '';
      },
    }),
  };

  /** Returns the names of the world's states after a step of this kind. */
  after(kind: string): readonly string[] {
    const names = [this.#shape(), ...[...this.#happened].map((what) => `${kind}: ${what}`)];
    this.#happened.clear();
    return names;
  }

  #of(node: string): ObservedNodeState {
    return this.#nodes.getOrInsertComputed(node, () => ({ up: true, promised: '', leads: '' }));
  }

  #traced(node: string, event: BallotEvent): void {
    const { event: name, reason, first, from, entries, hash, hashes } = event;
    this.#happened.add(reason === undefined ? name : `${name}: ${reason.replace(/[\d.:]+/g, '#').slice(0, 40)}`);
    const standing = this.#of(node);
    const ballot = named(event.ballot ?? event.view);
    if (name === 'lead' || name === 'begin') standing.leads = ballot;
    else if (name === 'promise' || name === 'vote' || name === 'enter') standing.promised = ballot;
    if (name === 'choose') this.#choose((first ?? from ?? 0) + (entries ?? hashes ?? []).length);
    else if (SAYS.includes(name)) {
      if (entries === undefined)
        this.#say(node, event.slot ?? event.instance ?? event.key ?? 0, hash === undefined ? `${ballot}${name}` : String(hash));
      else for (const [i, { type }] of entries.entries()) this.#say(node, (first ?? 0) + i, `${ballot}${type === BATCH ? '' : `/${type}`}`);
    }
  }

  #say(node: string, place: number | string, what: string): void {
    const said = this.#statesByPosition.getOrInsertComputed(place, () => new Map());
    said.set(node, what);
    if (said.size === this.#nodes.size && new Set(said.values()).size === 1) this.#statesByPosition.delete(place);
  }

  #choose(end: number): void {
    for (; this.#chosen < end; this.#chosen++) this.#statesByPosition.delete(this.#chosen);
  }

  /** Describes the relations between the nodes, without their names. */
  #shape(): string {
    const places = [...this.#statesByPosition.values()].slice(-PLACES);
    const all = [...this.#nodes.values()].flatMap(({ promised, leads }) => [promised, leads]);
    const ranked = [...new Set([...all, ...places.flatMap((said) => [...said.values()])])].sort();
    const rank = (what: string): string => (ranked.length - ranked.indexOf(what)).toString(36);
    return [...this.#nodes]
      .map(([node, { up, promised, leads }]) => {
        const row = places.map((said) => said.get(node)).map((what) => (what === undefined ? '-' : rank(what)));
        const runs = row.filter((what, i) => what !== row[i - 1]);
        return `${up ? '' : 'down '}${rank(promised)}${leads === '' ? '' : ` leads ${rank(leads)}`} ${runs.join('')}`;
      })
      .sort()
      .join(', ');
  }
}
