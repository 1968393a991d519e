import { ascii, list, message, since } from '../../encoding/fields.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/** Name of the role that reports which groups a node lacks. It is in the same group as the directory. */
export const MISSING_GROUPS = 'lacking';

/** Asks another node which of these groups it does not run. */
export interface MissingGroupsRequest {
  readonly kind: 'askLacking';
  readonly groups: readonly string[];
}

/** The reply to `MissingGroupsRequest`: the requested groups that the sender does not run. */
export interface MissingGroupsResponse {
  readonly kind: 'lacks';
  readonly groups: readonly string[];
}

/** Local: these groups are unavailable, so ask these nodes whether they run them. */
export interface GroupsUnavailable {
  readonly kind: 'obstructed';
  readonly groups: readonly string[];
  readonly nodes: readonly string[];
}

export type MissingGroupsMessage = MissingGroupsRequest | MissingGroupsResponse | GroupsUnavailable;

const groups = list(ascii, 1);

/** Codecs of the missing-groups messages. Older nodes that do not know these messages drop them. */
export const missingGroupsWire: Readonly<Record<'askLacking' | 'lacks', MessageCodec>> = {
  askLacking: since(3, message<MissingGroupsRequest>('askLacking', { groups })),
  lacks: since(3, message<MissingGroupsResponse>('lacks', { groups })),
};
