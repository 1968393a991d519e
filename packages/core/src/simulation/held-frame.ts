import type { FrameInFlight } from './frame-in-flight.js';

/** A frame that was sent, and is being held back. */
export type HeldFrame = Pick<FrameInFlight, 'from' | 'to' | 'messages'>;
