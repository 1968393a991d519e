import { ascii, f64, list, message, since, structure, text, trailing, u32 } from '../../encoding/field-codecs.js';
import type { MessageCodec } from '../../encoding/message-codec.js';
import type { StrandedGroups } from './catalog.js';

/**
 * Name of the role that reports which groups a node lacks. It belongs to the built-in group `@nodes`, like the peer-discovery role
 * (`Directory`).
 */
export const MISSING_GROUPS = 'lacking';

/** Asks another node which of these groups it does not run. */
export interface MissingGroupsRequest {
  readonly kind: 'missingGroupsRequest';
  readonly groups: readonly string[];
  /** A client's hash of the settings of each group, which requests `checks`. */
  readonly fingerprints?: readonly number[] | undefined;
  /** The newest log format that the client reads. Requires `fingerprints`. Releases up to 0.13 do not send it. */
  readonly format?: number | undefined;
}

interface GroupCheck {
  readonly group: string;
  /** Why the sender cannot serve the client, as a sentence without its subject. Empty if it can. */
  readonly problem: string;
}

/** The settings of some requested groups on the sender, from which the receiver can recognize a difference in frame size. */
export interface GroupSettings {
  /** The frame size from which the sender derives the size limits of its groups. */
  readonly frameBytes: number;
  readonly groups: readonly { readonly group: string; readonly fingerprint: number }[];
}

/** The reply to `MissingGroupsRequest`: the requested groups that the sender does not run. */
export interface MissingGroupsResponse {
  readonly kind: 'missingGroupsResponse';
  readonly groups: readonly string[];
  readonly checks?: readonly GroupCheck[] | undefined;
  /** Requires `checks`, which precedes it on the wire. */
  readonly settings?: GroupSettings | undefined;
}

/** A node-local message that reports `groups` as unavailable, so that this node asks `nodes` whether they run these groups at all. */
export interface GroupsUnavailable {
  readonly kind: 'groupsUnavailable';
  readonly groups: readonly string[];
  /** The groups whose leader this node cannot monitor. It names them too, so that no witness takes its silence for evidence of a leader. */
  readonly unmonitored: readonly string[];
  readonly nodes: readonly string[];
  readonly stranded: StrandedGroups;
}

export type MissingGroupsMessage = MissingGroupsRequest | MissingGroupsResponse | GroupsUnavailable;

const groups = list(ascii, 1);
const fingerprints = trailing(list(u32, 4));
const checks = trailing(list(structure<GroupCheck>({ group: ascii, problem: text }), 5));
const settings = trailing(
  structure<GroupSettings>({
    frameBytes: f64,
    groups: list(structure<GroupSettings['groups'][number]>({ group: ascii, fingerprint: u32 }), 5),
  }),
);

/** Codecs of the missing-groups messages. */
export const missingGroupsWire: Readonly<Record<'missingGroupsRequest' | 'missingGroupsResponse', MessageCodec>> = {
  missingGroupsRequest: since(3, message<MissingGroupsRequest>('missingGroupsRequest', { groups, fingerprints, format: trailing(u32) })),
  missingGroupsResponse: since(3, message<MissingGroupsResponse>('missingGroupsResponse', { groups, checks, settings })),
};
