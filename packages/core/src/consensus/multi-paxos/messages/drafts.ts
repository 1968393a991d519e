// The messages by which a leader has one replica, the executor, run the commands of a replicated value. They are sent only in a log of format
// 12 or later. (`RULES.md` §4.14)

import { ascii, blob, f64, flag, index, list, message, oneOf, since, structure, u32 } from '../../../encoding/field-codecs.js';
import type { BatchToDraft } from '../../../replication/drafts/drafter.js';
import type { KindOnly } from './any-role.js';
import { Kind } from './kinds.js';

export interface RequestedBatch extends BatchToDraft {
  /** True if an earlier attempt has had no outcome, so that the batch may have ended its executor's process. */
  readonly isResent: boolean;
}

/**
 * Asks the executor to draft a migration or some batches. With neither, it asks for more of the previous drafts. A leader has one request in
 * flight.
 */
export interface DraftRequest {
  readonly kind: 'synod:draftRequest';
  readonly ballot: string;
  /** Counts the requests of the ballot. */
  readonly id: number;
  /** The leader's next free slot. */
  readonly first: number;
  readonly time: number;
  /** True if the leader has proposed all drafts of the previous response. Otherwise the executor first executes the slots below `first`. */
  readonly continues: boolean;
  /** True if the first batch has failed on every other executor. */
  readonly isLastResort: boolean;
  /** The version to migrate to, or 0. */
  readonly version: number;
  readonly batches: readonly RequestedBatch[];
}

/** The response to `DraftRequest`. */
export interface DraftResponse {
  readonly kind: 'synod:draftResponse';
  readonly ballot: string;
  readonly id: number;
  /** With `failed`, the first batch has failed in a way that may be local to the sender. With `more`, further parts are waiting. */
  readonly status: 'drafted' | 'more' | 'failed' | 'unavailable';
  /** The drafts of the next entries, which may cover only the first batches. An entry that needs none has no bytes. */
  readonly drafts: readonly Uint8Array[];
}

/** To all leader roles: drafting has blocked the sender for `ms`. */
export interface SlowDraftReport {
  readonly kind: 'synod:slowDraftReport';
  readonly ms: number;
}

/** To the other learners: the sender's process has ended while it ran each of these commands of a batch. */
export interface CrashedCommandsReport {
  readonly kind: 'synod:crashedCommandsReport';
  readonly session: number;
  readonly seq: number;
  readonly commands: readonly number[];
}

/** Timer: repeat `CrashedCommandsReport`. */
export type CrashedCommandsTimer = KindOnly<'synod:crashedCommandsTimer'>;

const WIRE_VERSION = 18;

const batch = structure<RequestedBatch>({ session: index, seq: index, isResent: flag, payload: blob });

export const draftRequestCodec = since(
  WIRE_VERSION,
  message<DraftRequest>(Kind.draftRequest, {
    ballot: ascii,
    id: index,
    first: index,
    time: f64,
    continues: flag,
    isLastResort: flag,
    version: u32,
    batches: list(batch, 21),
  }),
);

export const draftResponseCodec = since(
  WIRE_VERSION,
  message<DraftResponse>(Kind.draftResponse, {
    ballot: ascii,
    id: index,
    status: oneOf('drafted', 'more', 'failed', 'unavailable'),
    drafts: list(blob, 4),
  }),
);

export const slowDraftReportCodec = since(WIRE_VERSION, message<SlowDraftReport>(Kind.slowDraftReport, { ms: index }));

export const crashedCommandsReportCodec = since(
  WIRE_VERSION,
  message<CrashedCommandsReport>(Kind.crashedCommandsReport, { session: index, seq: index, commands: list(u32, 4) }),
);
