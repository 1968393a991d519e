import { ascii, list, message, since } from '../../encoding/field-codecs.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/**
 * Name of the role that reports which groups a node lacks. It belongs to the built-in group `@nodes`, like the peer-discovery role
 * (`Directory`).
 */
export const MISSING_GROUPS = 'lacking';

/** Asks another node which of these groups it does not run. */
export interface MissingGroupsRequest {
  readonly kind: 'missingGroupsRequest';
  readonly groups: readonly string[];
}

/** The reply to `MissingGroupsRequest`: the requested groups that the sender does not run. */
export interface MissingGroupsResponse {
  readonly kind: 'missingGroupsResponse';
  readonly groups: readonly string[];
}

/** A node-local message that reports `groups` as unavailable, so that this node asks `nodes` whether they run these groups at all. */
export interface GroupsUnavailable {
  readonly kind: 'groupsUnavailable';
  readonly groups: readonly string[];
  readonly nodes: readonly string[];
}

export type MissingGroupsMessage = MissingGroupsRequest | MissingGroupsResponse | GroupsUnavailable;

const groups = list(ascii, 1);

/** Codecs of the missing-groups messages. Older nodes that do not know these messages drop them. */
export const missingGroupsWire: Readonly<Record<'missingGroupsRequest' | 'missingGroupsResponse', MessageCodec>> = {
  missingGroupsRequest: since(3, message<MissingGroupsRequest>('missingGroupsRequest', { groups })),
  missingGroupsResponse: since(3, message<MissingGroupsResponse>('missingGroupsResponse', { groups })),
};
