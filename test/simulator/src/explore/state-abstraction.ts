import type { Step as Ballot, TraceEvent } from '@synod/core/consensus';
import type { Invariant } from '@synod/core/simulation';

/** What is known of a node. */
interface Standing {
  up: boolean;
  promised: string;
  leads: string;
}

/** What the events of all protocols have in common that tell of ballots, and of what these are for. */
interface Told extends TraceEvent {
  /** A number where ballots belong to an instance. */
  readonly ballot?: Ballot | number;
  readonly view?: number;
  readonly reason?: string;
  /** Where something is voted for: in slots from `first` or `from` on, in a slot, an instance, a register; or there is only one place. */
  readonly first?: number;
  readonly from?: number;
  readonly slot?: number;
  readonly instance?: number;
  readonly key?: string;
  readonly entries?: readonly { readonly type: number }[];
  readonly hashes?: readonly unknown[];
  readonly hash?: unknown;
}

/** What a node says of a place for which it votes, commits or executes something. */
const SAYS: readonly string[] = ['vote', 'commit', 'execute'];

/** A ballot as text that sorts as ballots do. */
const named = (ballot: Ballot | number | undefined): string => {
  if (ballot === undefined) return '';
  if (typeof ballot === 'number') return String(ballot).padStart(15, '0');
  const { round, node, step = 0 } = ballot;
  return `${String(round).padStart(15, '0')}.${node}${step}`;
};

/** So many places count at which nodes say different things: what lies below them is older. */
const PLACES = 8;
/** An entry of the log that holds commands. */
const BATCH = 3;

/**
 * Names the states that a world passes through, so that a search knows where it has not been. A name says how the votes, the promises and the
 * leaders of all nodes stand to each other; not which nodes these are, nor how many votes.
 */
export class Landmarks {
  readonly #nodes = new Map<string, Standing>();
  /** By place, what each node says of it, as long as they do not all say the same. */
  readonly #places = new Map<number | string, Map<string, string>>();
  readonly #happened = new Set<string>();
  /** All slots below it are chosen. */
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

  /** The names of the states that the world is in after a step of this kind. */
  after(kind: string): readonly string[] {
    const names = [this.#shape(), ...[...this.#happened].map((what) => `${kind}: ${what}`)];
    this.#happened.clear();
    return names;
  }

  #of(node: string): Standing {
    let standing = this.#nodes.get(node);
    if (standing === undefined) this.#nodes.set(node, (standing = { up: true, promised: '', leads: '' }));
    return standing;
  }

  #traced(node: string, event: Told): void {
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
    let said = this.#places.get(place);
    if (said === undefined) this.#places.set(place, (said = new Map()));
    said.set(node, what);
    if (said.size === this.#nodes.size && new Set(said.values()).size === 1) this.#places.delete(place);
  }

  #choose(end: number): void {
    for (; this.#chosen < end; this.#chosen++) this.#places.delete(this.#chosen);
  }

  /** How the nodes stand to each other, whoever they are. */
  #shape(): string {
    const places = [...this.#places.values()].slice(-PLACES);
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
