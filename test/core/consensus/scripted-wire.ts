import type { Envelope } from '@synod/core/consensus';
import { type Link, Wire } from './wire.js';

/** More messages than this never follow from each other while no time goes by, unless they would for ever. */
const MOST_AT_ONCE = 20_000;

/** What nodes say to each other, as the script has it: delivered, lost, or held to be delivered later. */
export abstract class ScriptedWire {
  protected readonly wire = new Wire();

  /** Its receiver gets this message now, if it lives. */
  protected abstract hand(envelope: Envelope): this;

  /** Delivers what lies on this link, oldest first: of the named kinds, or all. Fails if nothing does. */
  deliver(link: Link, ...kinds: string[]): this {
    const envelopes = this.wire.take(link, kinds);
    if (envelopes.length === 0) throw new Error(`nothing to deliver ${link} ${kinds.join(' ')}; on the wire: ${this.onWire().join('; ')}`);
    for (const envelope of envelopes) this.hand(envelope);
    return this;
  }

  /** Delivers what lies on this link of these kinds, if anything does. */
  deliverPending(link: Link, ...kinds: string[]): this {
    return this.release(this.wire.take(link, kinds));
  }

  lose(link: Link, ...kinds: string[]): this {
    this.wire.take(link, kinds);
    return this;
  }

  /** Takes what lies on the link off the wire, to be handed over later: once, twice, or never. */
  hold(link: Link, ...kinds: string[]): Envelope[] {
    return this.wire.take(link, kinds);
  }

  /** The same for what is sent from now on, until `heal`: the list grows. */
  holdAll(link: Link, ...kinds: string[]): Envelope[] {
    return this.wire.aside(link, kinds);
  }

  /** Delivers what was held. */
  release(envelopes: readonly Envelope[]): this {
    for (const envelope of envelopes) this.hand(envelope);
    return this;
  }

  /** From now on, what is sent on these links is lost. */
  cut(...links: Link[]): this {
    for (const link of links) this.wire.cut(link);
    return this;
  }

  /** From now on, messages of these kinds are lost on this link. */
  mute(link: Link, ...kinds: string[]): this {
    this.wire.cut(link, kinds);
    return this;
  }

  /** No link is cut any more. */
  heal(): this {
    this.wire.heal();
    return this;
  }

  /** Delivers everything among these nodes (all, unless named), and what follows from it, until nothing is left to say. Fails if that never is. */
  deliverAll(...nodes: string[]): this {
    for (let left = MOST_AT_ONCE; left > 0; left--) {
      const envelope = this.wire.next(nodes);
      if (envelope === undefined) return this;
      this.hand(envelope);
    }
    throw new Error(`${MOST_AT_ONCE} messages while no time went by, and no end; on the wire: ${this.onWire().slice(0, 12).join('; ')}`);
  }

  /** What lies on the wire, as `A→B accept`. */
  onWire(link?: Link): string[] {
    return this.wire.lines(link);
  }
}
