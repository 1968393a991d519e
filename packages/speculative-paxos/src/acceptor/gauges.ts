import { leaderOf, type Placement } from '../placement.js';
import type { Log } from './log.js';

type Gauges = Record<string, unknown>;

/** Updates the gauges for the log's progress and the view's leader. */
export const updateGauges = (gauges: Gauges, placement: Placement, { history, place, chosen, takenBack }: Log): void => {
  gauges.leader = leaderOf(placement, place.view);
  gauges.view = place.view;
  gauges.order = place.order;
  gauges.chosen = chosen;
  gauges.applied = chosen;
  gauges.executed = history.length;
  gauges.kept = history.length - history.first;
  gauges.takenBack = takenBack;
};

/** Sets the `silence` gauge if too many members are silent: without a majority, nothing can be chosen in any view. */
export const updateSilenceGauge = (gauges: Gauges, { members, majority }: Placement, silent: readonly string[]): void => {
  const isMajority = members.length - silent.length >= majority;
  gauges.silence = isMajority
    ? undefined
    : `${majority} of ${members.length} members must answer, and no vote can come from ${silent.join(', ')}`;
};
