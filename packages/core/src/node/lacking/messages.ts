import { ascii, list, message, since } from '../../encoding/fields.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/** Name of the role that reports which groups a node lacks. It is in the same group as the directory. */
export const LACKING = 'lacking';

/** Asks another node which of these groups it does not run. */
export interface AskLacking {
  readonly kind: 'askLacking';
  readonly groups: readonly string[];
}

/** The reply to `AskLacking`: the requested groups that the sender does not run. */
export interface Lacks {
  readonly kind: 'lacks';
  readonly groups: readonly string[];
}

/** Local: these groups are unavailable, so ask these nodes whether they run them. */
export interface Obstructed {
  readonly kind: 'obstructed';
  readonly groups: readonly string[];
  readonly nodes: readonly string[];
}

export type LackingMessage = AskLacking | Lacks | Obstructed;

const groups = list(ascii, 1);

/** Codecs of the missing-groups messages. Older nodes that do not know these messages drop them. */
export const lackingWire: Readonly<Record<'askLacking' | 'lacks', MessageCodec>> = {
  askLacking: since(3, message<AskLacking>('askLacking', { groups })),
  lacks: since(3, message<Lacks>('lacks', { groups })),
};
