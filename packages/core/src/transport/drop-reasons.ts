import type { ConnectionDiagnosis, Diagnosed } from '../status/diagnosis-codes.js';
import type { TransportStatus } from './transport.js';

/** Why a transport dropped a frame: a text with a code, such as one of `DROP_REASONS`, or only a text. */
export type DropReason = Diagnosed<ConnectionDiagnosis> | string;

/** For transports: the reasons for a drop that nodes and `synod why` treat specially. Pass them to `DropCounter.dropped`. */
export const DROP_REASONS = {
  unknownNode: { text: 'unknown node', diagnosis: { code: 'UNKNOWN_NODE' } },
  notConnected: { text: 'not connected', diagnosis: { code: 'NOT_CONNECTED' } },
  connectionLost: { text: 'connection lost', diagnosis: { code: 'CONNECTION_LOST' } },
  frameTooLarge: { text: 'frame too large', diagnosis: { code: 'FRAME_TOO_LARGE' } },
} as const satisfies Record<string, DropReason>;

export const dropText = (reason: DropReason): string => (typeof reason === 'string' ? reason : reason.text);

export const droppedStatus = (node: string, reason: DropReason, count: number): TransportStatus => ({
  status: 'dropped',
  node,
  count,
  reason: dropText(reason),
  ...(typeof reason !== 'string' && { diagnosis: reason.diagnosis }),
});
