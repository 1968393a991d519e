import type { Envelope } from '@synod/core/consensus';
import { type Link, Wire } from './wire.js';

/** More messages than this without any passage of time indicate an infinite exchange. */
const MAX_INSTANT_MESSAGES = 20_000;

/** The network of a scripted test, which delivers, drops or delays each message explicitly. */
export abstract class ScriptedWire {
  protected readonly wire = new Wire();

  /** Delivers a message immediately, if its receiver is up. */
  protected abstract deliverNow(envelope: Envelope): this;

  /** Delivers the pending messages on a link, oldest first, optionally only those of the given kinds. Throws if there are none. */
  deliver(link: Link, ...kinds: string[]): this {
    const envelopes = this.wire.take(link, kinds);
    if (envelopes.length === 0) throw new Error(`nothing to deliver ${link} ${kinds.join(' ')}; on the wire: ${this.onWire().join('; ')}`);
    for (const envelope of envelopes) this.deliverNow(envelope);
    return this;
  }

  /** Like `deliver`, but allows the link to be empty. */
  deliverPending(link: Link, ...kinds: string[]): this {
    return this.release(this.wire.take(link, kinds));
  }

  lose(link: Link, ...kinds: string[]): this {
    this.wire.take(link, kinds);
    return this;
  }

  /** Removes the pending messages from a link, so that `release` can deliver them later, or repeatedly. */
  hold(link: Link, ...kinds: string[]): Envelope[] {
    return this.wire.take(link, kinds);
  }

  /** Like `hold`, for messages that are sent from now until `heal`. The returned array grows. */
  holdAll(link: Link, ...kinds: string[]): Envelope[] {
    return this.wire.divert(link, kinds);
  }

  /** Delivers held messages. */
  release(envelopes: readonly Envelope[]): this {
    for (const envelope of envelopes) this.deliverNow(envelope);
    return this;
  }

  /** Drops all future messages on these links. */
  cut(...links: Link[]): this {
    for (const link of links) this.wire.cut(link);
    return this;
  }

  /** Drops future messages of these kinds on this link. */
  mute(link: Link, ...kinds: string[]): this {
    this.wire.cut(link, kinds);
    return this;
  }

  /** Undoes `cut`, `mute` and `holdAll`. */
  heal(): this {
    this.wire.heal();
    return this;
  }

  /** Delivers messages among these nodes (default: all) until none is pending. Throws if the exchange does not end. */
  deliverAll(...nodes: string[]): this {
    for (let left = MAX_INSTANT_MESSAGES; left > 0; left--) {
      const envelope = this.wire.next(nodes);
      if (envelope === undefined) return this;
      this.deliverNow(envelope);
    }
    throw new Error(`${MAX_INSTANT_MESSAGES} messages without any passage of time; pending: ${this.onWire().slice(0, 12).join('; ')}`);
  }

  /** Lists the pending messages, as `A→B accept`. */
  onWire(link?: Link): string[] {
    return this.wire.lines(link);
  }
}
