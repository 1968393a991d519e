import { groupsText, spanText } from '../text/format.js';
import { logTimesOf } from '../view/log-time.js';
import type { Check } from './finding.js';

/** Lag in ms from which log time is a problem. Delayed messages can cause a smaller one, which the leader's warning reports as a note. */
const SEVERE_LAG_MS = 60_000;

export const RESYNC_ADVICE =
  'Check that the clocks are correct ("synod clocks" shows them). Then run "synod clocks resync": it shows what will expire immediately, and resynchronizes log time.';

/** Reports the groups whose log time is far behind the clocks. It reads the status, because an idle leader raises no warning. */
export const lateLogTime: Check = (view) => {
  const late = logTimesOf(view, view.groups).filter(({ behind = 0 }) => behind >= SEVERE_LAG_MS);
  if (late.length === 0) return [];
  const lagMs = Math.max(...late.map(({ behind = 0 }) => behind));
  const groups = late.map(({ group }) => group);
  return [
    {
      code: 'LOG_TIME_BEHIND',
      weight: 'work fails',
      text: `Log time is ${spanText(lagMs)} behind the clocks in ${groupsText(groups)}, as happens if clocks are set forward, or nodes are paused or stall. Commands see an old time, and timers and keys expire late. It catches up by itself in about ${spanText(8 * lagMs)}.`,
      advice: RESYNC_ADVICE,
      short: '',
      nodes: [...new Set(late.flatMap(({ leader }) => leader ?? []))],
      groups,
    },
  ];
};
