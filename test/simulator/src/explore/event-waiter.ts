import { type Entry, EntryType, type Message } from '@synod/core/consensus';
import type { SeededRandom } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';

const NAMES = new Map(Object.entries(EntryType).map(([name, type]) => [type, name.toLowerCase()]));
/** There are entries of these types all the time. */
const USUAL: readonly EntryType[] = [EntryType.Batch, EntryType.Noop];

/** What a role does, in words that are the same for all nodes and ballots; undefined for what is no moment of its own. */
const momentIn = (event: TracedEvent): string | undefined => {
  const {
    event: name,
    role,
    reason,
    entry,
    entries = entry === undefined ? [] : [entry],
    message,
  } = event as TracedEvent & {
    readonly reason?: string;
    readonly entry?: Entry;
    readonly entries?: readonly Entry[];
    readonly message?: Message;
  };
  if (role === undefined || name === 'send' || name === 'drop' || name === 'persist') return undefined;
  if (name === 'deliver') return `take ${message?.kind}`;
  const types = new Set(entries.map(({ type }) => type).filter((type) => !USUAL.includes(type)));
  const about = [...types].map((type) => ` ${NAMES.get(type) ?? type}`).join('');
  return `${name}${about}${reason === undefined ? '' : `: ${reason.replace(/[\d.:]+/g, '#').slice(0, 40)}`}`;
};

/** What protocols trace when a node leads. */
export const LEADS: readonly string[] = ['lead', 'begin'];

/** Hears all that happens in a walk, and can be waited for. */
export class Moments {
  readonly seen = new Set<string>();
  /** The kinds of message that nodes have sent to each other. */
  readonly kinds = new Set<string>();
  #told: ((event: TracedEvent, moment: string) => void) | undefined;

  heard(event: TracedEvent): void {
    if (event.event === 'send' && (event.to as { readonly node: string }).node !== event.node)
      this.kinds.add((event.message as Message).kind);
    const moment = momentIn(event);
    if (moment === undefined) return;
    this.seen.add(moment);
    this.#told?.(event, moment);
  }

  /** `tell` is called at each moment as long as `happens` takes. */
  during<T>(tell: (event: TracedEvent, moment: string) => void, happens: () => T): T {
    this.#told = tell;
    try {
      return happens();
    } finally {
      this.#told = undefined;
    }
  }
}

/** Of so many that are drawn the rarest is taken. */
const DRAWN = 3;

/** In how many walks something was seen. What is rare is worth more: little was tried there. */
export class Rarities {
  readonly #walks = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#walks.size === 0;
  }

  has(one: string): boolean {
    return this.#walks.has(one);
  }

  add(seen: ReadonlySet<string>): void {
    for (const one of seen) this.#walks.set(one, (this.#walks.get(one) ?? 0) + 1);
  }

  /** Any of them: what is seen in every walk is as likely as what is rare. */
  any(random: SeededRandom): string {
    return random.pick([...this.#walks.keys()]);
  }

  draw(random: SeededRandom): string {
    const all = [...this.#walks.keys()];
    const drawn = Array.from({ length: DRAWN }, () => random.pick(all));
    return drawn.reduce((rarest, one) => ((this.#walks.get(one) ?? 0) < (this.#walks.get(rarest) ?? 0) ? one : rarest));
  }
}
