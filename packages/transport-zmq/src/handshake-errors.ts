import type { Event } from 'zeromq';
import type { CurveKeys } from './curve.js';
import { SECRET_MISMATCH_ADVICE } from './secret-keys.js';

/** Returns the reason why an inbound handshake failed. Undefined if the remote end's key was rejected, or it aborted the handshake. */
export const handshakeFailureReason = (event: Event, curve: CurveKeys | undefined): string | undefined => {
  if (event.type !== 'handshake:error:protocol') return undefined;
  switch (event.error.code) {
    case 'ERR_ZMTP_MECHANISM_MISMATCH':
      if (curve?.fromSecret) return `a peer without a secret, but this node has one: ${SECRET_MISMATCH_ADVICE}`;
      return curve ? 'a peer without CURVE' : 'a peer with CURVE, or with a password. It may have SYNOD_SECRET, which this node lacks';
    case 'ERR_ZMTP_CRYPTOGRAPHIC':
      if (curve?.fromSecret) return `a peer with another secret, or with CURVE keys: ${SECRET_MISMATCH_ADVICE}`;
      return 'a handshake that cannot be decrypted: it was meant for another key, or modified in transit';
    default:
      return `${event.type}: ${event.error.message} (${event.error.code})`;
  }
};

/** True if the remote end used another server key, or its data was modified. */
export const isDecryptionFailure = (event: Event): boolean =>
  event.type === 'handshake:error:protocol' && event.error.code === 'ERR_ZMTP_CRYPTOGRAPHIC';

/** Socket events that need no further report: `start` already rejects on a failed bind, and the ZAP handler logs a rejected key. */
export const EVENTS_REPORTED_ELSEWHERE = new Set<Event['type']>(['bind:error', 'handshake:error:auth']);
