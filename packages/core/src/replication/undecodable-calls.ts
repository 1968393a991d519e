import { legacyText } from '../status/legacy-message-parsing.js';
import type { Outcome } from './log/batch-encoding.js';

const utf8 = new TextDecoder();

/** Returns true if a replica could not decode the call, which therefore had no effect. The outcome has no code for this. */
export const isUndecodable = ({ ok, bytes }: Outcome): boolean => !ok && legacyText.isUndecodable(utf8.decode(bytes));
