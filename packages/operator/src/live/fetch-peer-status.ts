import type { AdminAddress } from '../view/admin-address.js';
import { sendRequest, textOf } from '../view/admin-http-client.js';

/** Timeout in ms for a peer's response to start, and again for it to complete. */
const RESPONSE_TIMEOUT_MS = 2_000;
/** Max length of a response, in characters. */
const MAX_RESPONSE_CHARS = 16 * 1024 * 1024;

export interface PeerAdminAddress extends AdminAddress {
  readonly name: string;
}

/**
 * Fetches the raw response body of `GET /status`, or of another path, from a node. Rejects with a human-readable reason. Each request uses
 * its own connection, because listeners would accumulate on a reused one.
 */
export const fetchStatusText = async (
  peer: PeerAdminAddress,
  signal: AbortSignal,
  path: '/status' | '/hour' = '/status',
): Promise<string> => {
  const response = await sendRequest(peer, path, { signal, within: RESPONSE_TIMEOUT_MS });
  const timer = setTimeout(
    () => response.destroy(new Error(`the node at ${peer.text} did not finish its response in time`)),
    RESPONSE_TIMEOUT_MS,
  );
  try {
    if (response.statusCode === 200) return await textOf(response, MAX_RESPONSE_CHARS);
  } finally {
    clearTimeout(timer);
    if (!response.readableEnded) response.destroy();
  }
  if (response.statusCode === 403)
    throw new Error(`the node at ${peer.text} shows its status only on its own machine; set SYNOD_SECRET on all nodes`);
  throw new Error(`the server at ${peer.text} is not a Synod node`);
};
