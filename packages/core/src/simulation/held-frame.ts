import type { FrameInFlight } from './frame-in-flight.js';

export type HeldFrame = Pick<FrameInFlight, 'from' | 'to' | 'messages'>;
