import type { Outcome } from './batch.js';

/** Results are replicated, so this text never changes. */
export const UNDECODABLE_COMMAND = 'the command cannot be decoded';

/** How the decoder of earlier releases begins its error for a query that it does not understand. */
export const UNDECODABLE_QUERY = 'Data read, but end of buffer not reached';

const utf8 = new TextDecoder();

/** Whether a replica could not decode the call, so nothing happened. Earlier releases have no code for that, only the text. */
export const isUndecodable = ({ ok, bytes }: Outcome): boolean => {
  const reason = ok ? '' : utf8.decode(bytes);
  return reason === UNDECODABLE_COMMAND || reason.startsWith(UNDECODABLE_QUERY);
};
