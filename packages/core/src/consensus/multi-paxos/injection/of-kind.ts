import { filter, type Observable } from 'rxjs';
import type { Address } from '../../../actor/address.js';
import type { Effect } from '../../../actor/effect.js';
import type { Envelope, Message } from '../../../actor/envelope.js';
import type { MultiPaxosMessage } from '../messages.js';

type BuiltInKind = MultiPaxosMessage['kind'];
type BuiltIn<Kind extends BuiltInKind> = Extract<MultiPaxosMessage, { readonly kind: Kind }>;

/** An RxJS operator that keeps the envelopes, or the `send` effects, whose message is an `M`. */
export type KindFilter<M extends Message> = <Item extends Envelope | Effect>(
  source$: Observable<Item>,
) => Observable<Item extends { readonly to: Address } ? Omit<Item, 'message'> & { readonly message: M } : never>;

/**
 * Returns true if `message` has one of the kinds, and narrows its type. The types of `Kind` are inferred. Name any other, as in
 * `isKind<LagReport>(message, 'lagReport')`.
 */
export function isKind<Kind extends BuiltInKind>(message: Message, ...kinds: readonly Kind[]): message is BuiltIn<Kind>;
export function isKind<M extends Message>(message: Message, ...kinds: readonly M['kind'][]): message is M;
export function isKind(message: Message, ...kinds: readonly string[]): boolean {
  return kinds.includes(message.kind);
}

/**
 * Keeps the envelopes of a mailbox, or the `send` effects of an actor, whose message has one of the kinds, and narrows its type. The types
 * of `Kind` are inferred. Name any other, as in `ofKind<LagReport>('lagReport')`.
 */
export function ofKind<Kind extends BuiltInKind>(...kinds: readonly Kind[]): KindFilter<BuiltIn<Kind>>;
export function ofKind<M extends Message>(...kinds: readonly M['kind'][]): KindFilter<M>;
export function ofKind(...kinds: readonly string[]): unknown {
  return filter((item: Envelope | Effect) => 'to' in item && kinds.includes(item.message.kind));
}
