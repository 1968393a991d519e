import type { Recording } from '../history/recording.js';
import type { Scenario } from '../history/scenario.js';
import { SETTLE_TIME_MS } from '../rule-challenges/settle-time.js';
import { repliesAt } from './clients.js';

/** Max simulated time in ms to wait for a reply after a user action. */
const REPLY_TIMEOUT_MS = 3000;

/**
 * Returns the times at which playback of a free-form history stops after an action: when the client gets a reply, or when the wait times
 * out.
 */
export const stopsIn = ({ byHand, acts }: Scenario, recording: Pick<Recording, 'lines'>): readonly number[] => {
  if (byHand) return acts.map(({ at }) => at + SETTLE_TIME_MS);
  const last = acts.at(-1);
  if (last === undefined) return [];
  const replies = last.do === 'propose' ? repliesAt(last.node, recording).filter((at) => at > last.at) : [];
  return [...replies, last.at + REPLY_TIMEOUT_MS];
};
