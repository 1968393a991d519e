import type { Outcome } from './log/batch.js';

/** The reason given for an undecodable command. Results are replicated, so this string must never change. */
export const UNDECODABLE_COMMAND = 'the command cannot be decoded';

/** The start of the error message with which the decoder of earlier releases rejects a query that it does not understand. */
export const UNDECODABLE_QUERY = 'Data read, but end of buffer not reached';

const utf8 = new TextDecoder();

/**
 * Returns true if a replica could not decode the call, which therefore had no effect. Earlier releases report this only by the message, not
 * by a code.
 */
export const isUndecodable = ({ ok, bytes }: Outcome): boolean => {
  const reason = ok ? '' : utf8.decode(bytes);
  return reason === UNDECODABLE_COMMAND || reason.startsWith(UNDECODABLE_QUERY);
};
