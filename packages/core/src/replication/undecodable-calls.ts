import type { Outcome } from './log/batch-encoding.js';

/** The reason given for an undecodable command. Results are replicated, so this string must never change. */
export const UNDECODABLE_COMMAND = 'the command cannot be decoded';

/**
 * The start of the decoder's error message in earlier releases, for a query that they cannot decode. It is matched because they send no
 * error code.
 */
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
