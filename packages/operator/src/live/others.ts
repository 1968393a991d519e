import type { Place } from '../command/place.js';
import { ask, textOf } from '../command/request.js';

/** Timeout in ms for a peer's response to start, and again for it to complete. */
const PATIENCE = 2_000;
/** Max length of a response, in characters. */
const MOST = 16 * 1024 * 1024;

/** A node's name and admin address. */
export interface NamedPlace extends Place {
  readonly name: string;
}

/**
 * Fetches the raw response body of `GET /status`, or of another path, from a node. Rejects with a human-readable reason. Each request uses
 * its own connection, because listeners would accumulate on a reused one.
 */
export const statusTextAt = async (place: NamedPlace, signal: AbortSignal, path: '/status' | '/hour' = '/status'): Promise<string> => {
  const answer = await ask(place, path, { signal, within: PATIENCE });
  const late = setTimeout(() => answer.destroy(new Error(`the node at ${place.text} does not come to an end with its answer`)), PATIENCE);
  try {
    if (answer.statusCode === 200) return await textOf(answer, MOST);
  } finally {
    clearTimeout(late);
    if (!answer.readableEnded) answer.destroy();
  }
  throw new Error(`what answers at ${place.text} is no node of Synod`);
};
