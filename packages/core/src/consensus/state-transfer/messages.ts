import * as fields from '../../encoding/field-codecs.js';
import type { WireMessages } from '../../encoding/message-codec.js';

/** One part of a snapshot in transfer. Parts are numbered from 0, and `snapshot` is the snapshot's id. */
export interface StatePart {
  readonly kind: 'part';
  readonly snapshot: number;
  readonly part: number;
  readonly bytes: Uint8Array;
  /** Whether this part ends a chunk (`piece`), the whole snapshot, or neither. */
  readonly ends: 'nothing' | 'piece' | 'snapshot';
}

/**
 * The receiver's request for the next part of a snapshot. It sends `part` 0 if it has no record of that snapshot, which ends the transfer
 * so that it can start over.
 */
export interface NextStatePart {
  readonly kind: 'nextPart';
  readonly snapshot: number;
  readonly part: number;
}

/** Message codecs for a role that sends its state to other replicas and receives theirs. */
export const stateTransferWire: WireMessages<StatePart | NextStatePart> = {
  part: fields.message<StatePart>('part', {
    snapshot: fields.u32,
    part: fields.index,
    bytes: fields.blob,
    ends: fields.oneOf('nothing', 'piece', 'snapshot'),
  }),
  nextPart: fields.message<NextStatePart>('nextPart', { snapshot: fields.u32, part: fields.index }),
};
