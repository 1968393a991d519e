import type { Target } from '../closed-loop.js';

/** A client connection to a measured server. */
export interface OpenConnection extends Target {
  close(): void;
}
