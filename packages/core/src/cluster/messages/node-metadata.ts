import { flag, list, message, since, text, withLater } from '../../encoding/field-codecs.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/**
 * Name of the role that publishes this node's metadata (the `remark` option) to other nodes. It belongs to the built-in group `@nodes`,
 * like the peer-discovery role (`Directory`).
 */
export const NODE_METADATA = 'remarks';

/** Requests another node's metadata: the string in its `remark` option. */
export interface MetadataRequest {
  readonly kind: 'metadataRequest';
  /** True to request `adminAddress` too. */
  readonly wantsAdminAddress?: boolean | undefined;
  readonly wantsFormatReadiness?: boolean | undefined;
  /** The groups for whose legacy logs the sender waits. Requests `switchableGroups`. */
  readonly legacyGroups?: readonly string[] | undefined;
  /** True to request `secrets` and `droppedSecrets`. */
  readonly wantsSecrets?: boolean | undefined;
}

/** The reply to `MetadataRequest`. It also serves as a memory report. */
export interface MetadataResponse {
  readonly kind: 'metadataResponse';
  readonly text: string;
  /** The address of the sender's operator port. Absent if it has none. */
  readonly adminAddress?: string | undefined;
  /** Absent if the sender has room. */
  readonly isMemoryFull?: boolean | undefined;
  /** True if the sender agrees to the automatic switch of the log format. Sent only on request. */
  readonly isReadyToSwitchFormat?: boolean | undefined;
  /** Those of the request's `legacyGroups` that have switched, or may. Releases up to 0.14 do not send it. (`RULES.md` §16) */
  readonly switchableGroups?: readonly string[] | undefined;
  /** The sender's `SecretHistory`. Sent only on request, and by a node that has a secret. */
  readonly secrets?: readonly string[] | undefined;
  readonly droppedSecrets?: readonly string[] | undefined;
}

/** A node-local message that makes the metadata role ask these nodes for their metadata (`remark`) again. */
export interface RefreshMetadata {
  readonly kind: 'refreshMetadata';
  readonly nodes: readonly string[];
  readonly wantsAdminAddress: true | undefined;
  readonly wantsFormatReadiness?: true;
  readonly legacyGroups?: readonly string[];
  readonly wantsSecrets?: true;
}

/** A node-local message that makes the metadata role report this node's memory to these nodes. */
export interface ReportMemory {
  readonly kind: 'reportMemory';
  readonly nodes: readonly string[];
}

/** Timer: ask the full peers, and the other replicas of their groups, for their memory. */
interface MemoryPollTimer {
  readonly kind: 'memoryPollTimer';
}

export type MetadataMessage = MetadataRequest | MetadataResponse | RefreshMetadata | ReportMemory | MemoryPollTimer;

const request = withLater<MetadataRequest, Omit<MetadataRequest, 'kind'>>(message<Pick<MetadataRequest, 'kind'>>('metadataRequest', {}), {
  wantsAdminAddress: flag,
  wantsFormatReadiness: flag,
  legacyGroups: list(text, 4),
  wantsSecrets: flag,
});
const response = withLater<MetadataResponse, Omit<MetadataResponse, 'kind' | 'text'>>(
  message<Pick<MetadataResponse, 'kind' | 'text'>>('metadataResponse', { text }),
  {
    adminAddress: text,
    isMemoryFull: flag,
    isReadyToSwitchFormat: flag,
    switchableGroups: list(text, 4),
    secrets: list(text, 4),
    droppedSecrets: list(text, 4),
  },
);

/** Codecs of the request and reply that fetch a node's metadata string (its `remark` option). */
export const metadataWire: Readonly<Record<'metadataRequest' | 'metadataResponse', MessageCodec>> = {
  metadataRequest: since(2, request),
  metadataResponse: since(2, response),
};
