import type { Recording } from '../history/recording.js';
import type { Scenario } from '../history/scenario.js';
import { SETTLE_TIME_MS } from '../rule-challenges/settle-time.js';
import { repliesAt } from './client-requests.js';

/** Max simulated time in ms to wait for a reply after a user action. */
const REPLY_TIMEOUT_MS = 3000;

/**
 * Returns the times at which playback stops during free play (no lesson): when the client gets a reply to the last action, or the wait
 * times out. If messages are delivered by hand, it stops shortly after each action.
 */
export const stopsIn = ({ byHand, acts }: Scenario, recording: Pick<Recording, 'lines'>): readonly number[] => {
  if (byHand) return acts.map(({ at }) => at + SETTLE_TIME_MS);
  const last = acts.at(-1);
  if (last === undefined) return [];
  const replies = last.do === 'propose' ? repliesAt(last.node, recording).filter((at) => at > last.at) : [];
  return [...replies, last.at + REPLY_TIMEOUT_MS];
};
