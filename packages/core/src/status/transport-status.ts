import type { ConnectionDiagnosis } from './diagnosis-codes.js';

/** A connection status event. It is advisory: protocols do not depend on it, but a leader whose connections are lost is replaced sooner. */
export type TransportStatus =
  /** The transport can receive frames. */
  | { readonly status: 'listening'; readonly at: string }
  /** The broker that relays all frames is unreachable. No frames are sent or received until the next `listening`. */
  | { readonly status: 'unreachable'; readonly at: string; readonly reason: string }
  /** The broker that relays all frames is reachable, but is accepting very few frames. */
  | { readonly status: 'slow'; readonly at: string; readonly reason: string }
  | { readonly status: 'connected'; readonly node: string }
  /** A peer is disconnected. `reason` is a sentence that explains why the peer is unreachable, if that is known; `diagnosis` is its code. */
  | { readonly status: 'disconnected'; readonly node: string; readonly reason?: string; readonly diagnosis?: ConnectionDiagnosis }
  /** Frames for `node` were dropped. `count` is the number since the last such event. `diagnosis` is the code of `reason`. */
  | {
      readonly status: 'dropped';
      readonly node: string;
      readonly count: number;
      readonly reason: string;
      readonly diagnosis?: ConnectionDiagnosis;
    }
  /**
   * Incoming data was not a valid frame and was dropped. If one event reports several such drops, `repeated` gives their reason and count.
   */
  | {
      readonly status: 'refused';
      readonly reason: string;
      readonly diagnosis?: ConnectionDiagnosis;
      readonly repeated?: { readonly reason: string; readonly count: number };
    };
