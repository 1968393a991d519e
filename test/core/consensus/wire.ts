import type { Envelope } from '@synod/core/consensus';

/** Selects messages by sender and receiver: `A→B`, `A,B→C` or `*→A`. */
export type Link = `${string}→${string}`;

/** The messages in flight, oldest first. An empty list of kinds selects every kind. */
export class Wire {
  #envelopes: Envelope[] = [];
  #cuts: ((envelope: Envelope) => boolean)[] = [];

  push(envelope: Envelope): void {
    if (!this.#cuts.some((cut) => cut(envelope))) this.#envelopes.push(envelope);
  }

  /** Diverts future matching messages into the returned array. */
  divert(link: Link, kinds: readonly string[]): Envelope[] {
    const taken: Envelope[] = [];
    const matches = matcher(link, kinds);
    this.#cuts.push((envelope) => matches(envelope) && taken.push(envelope) > 0);
    return taken;
  }

  /** Removes and returns the matching messages. */
  take(link: Link, kinds: readonly string[] = []): Envelope[] {
    const matches = matcher(link, kinds);
    const taken = this.#envelopes.filter(matches);
    this.#envelopes = this.#envelopes.filter((envelope) => !matches(envelope));
    return taken;
  }

  /** Removes and returns the oldest message among these nodes (default: all). */
  next(nodes: readonly string[]): Envelope | undefined {
    const at = this.#envelopes.findIndex(({ from, to }) => nodes.length === 0 || (nodes.includes(from.node) && nodes.includes(to.node)));
    return at < 0 ? undefined : this.#envelopes.splice(at, 1)[0];
  }

  /** Drops future matching messages. */
  cut(link: Link, kinds: readonly string[] = []): void {
    this.#cuts.push(matcher(link, kinds));
  }

  heal(): void {
    this.#cuts = [];
  }

  /** Lists the messages in flight, as `A→B accept`. */
  lines(link: Link = '*→*'): string[] {
    return this.#envelopes.filter(matcher(link, [])).map(({ from, to, message }) => `${from.node}→${to.node} ${message.kind}`);
  }
}

const matcher = (link: Link, kinds: readonly string[]): ((envelope: Envelope) => boolean) => {
  const [senders, receivers] = link.split('→').map((side) => side.split(',')) as [string[], string[]];
  const has = (nodes: readonly string[], node: string): boolean => nodes[0] === '*' || nodes.includes(node);
  return ({ from, to, message }) =>
    has(senders, from.node) && has(receivers, to.node) && (kinds.length === 0 || kinds.includes(message.kind));
};
