import { type Entry, EntryType, type Message } from '@synod/core/consensus';
import type { SeededRandom } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';

const NAMES = new Map(Object.entries(EntryType).map(([name, type]) => [type, name.toLowerCase()]));
/** These entry types are too common to distinguish events. */
const USUAL: readonly EntryType[] = [EntryType.Batch, EntryType.Noop];

/** Names an event of a role, independently of nodes and ballots. Returns undefined for events that steps cannot wait for. */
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

/** The events that protocols trace when a node becomes leader. */
export const LEADS: readonly string[] = ['lead', 'begin'];

/** Observes all events of a walk, and lets steps wait for them. */
export class EventWaiter {
  readonly seen = new Set<string>();
  /** The kinds of message that nodes have sent to each other. */
  readonly kinds = new Set<string>();
  #onMoment: ((event: TracedEvent, moment: string) => void) | undefined;

  observe(event: TracedEvent): void {
    if (event.event === 'send' && (event.to as { readonly node: string }).node !== event.node)
      this.kinds.add((event.message as Message).kind);
    const moment = momentIn(event);
    if (moment === undefined) return;
    this.seen.add(moment);
    this.#onMoment?.(event, moment);
  }

  /** Runs `happens`, and calls `onMoment` for each named event meanwhile. */
  during<T>(onMoment: (event: TracedEvent, moment: string) => void, happens: () => T): T {
    this.#onMoment = onMoment;
    try {
      return happens();
    } finally {
      this.#onMoment = undefined;
    }
  }
}

/** The rarest of this many random draws is taken. */
const DRAWN = 3;

/** Counts the walks in which each item occurred. Rare items are preferred, because they are less explored. */
export class Frequencies {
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

  /** Draws an item uniformly, regardless of its frequency. */
  any(random: SeededRandom): string {
    return random.pick([...this.#walks.keys()]);
  }

  draw(random: SeededRandom): string {
    const all = [...this.#walks.keys()];
    const drawn = Array.from({ length: DRAWN }, () => random.pick(all));
    return drawn.reduce((rarest, one) => ((this.#walks.get(one) ?? 0) < (this.#walks.get(rarest) ?? 0) ? one : rarest));
  }
}
