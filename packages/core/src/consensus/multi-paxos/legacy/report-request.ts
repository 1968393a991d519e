import type { SnapshotSize, SnapshotWindow } from '../messages.js';

/**
 * Asks another learner for its `ChecksumReport`. Older releases drop unknown messages, which would look like a node that is down. The
 * request is therefore a message that they know: an empty flow-control window of no snapshot transfer, which they reject with
 * `SnapshotSize`.
 */
export const REPORT_REQUEST: SnapshotWindow = { kind: 'snapshotAhead', transfer: 0, from: 1, end: 0 };

export const isReportRequest = ({ transfer, end }: SnapshotWindow): boolean => transfer === 0 && end === 0;

/** Returns true if the message is an older release's response to `REPORT_REQUEST`. */
export const isLegacyResponse = ({ transfer, bytes }: SnapshotSize): boolean => transfer === 0 && bytes === 0;
