import type { AcceptorGauges } from '../gauges.js';
import { leaderOf, type Placement } from '../view-quorums.js';
import type { SpeculativeLog } from './speculative-log.js';

/**
 * Updates the acceptor's status values (gauges): its view and leader, and how many commands are chosen, executed, retained and rolled back.
 */
export const updateGauges = (
  gauges: AcceptorGauges,
  placement: Placement,
  { history, viewState, chosen, rolledBackCount: takenBack }: SpeculativeLog,
): void => {
  gauges.leader = leaderOf(placement, viewState.view);
  gauges.view = viewState.view;
  gauges.order = viewState.order;
  gauges.chosen = chosen;
  gauges.applied = chosen;
  gauges.executed = history.length;
  gauges.kept = history.length - history.first;
  gauges.takenBack = takenBack;
};

/** Sets the `silence` gauge if too many members are silent: without a majority, nothing can be chosen in any view. */
export const updateSilenceGauge = (gauges: AcceptorGauges, { members, majority }: Placement, silent: readonly string[]): void => {
  const isMajority = members.length - silent.length >= majority;
  gauges.silence = isMajority
    ? undefined
    : `${majority} of ${members.length} members must answer, and no vote can come from ${silent.join(', ')}`;
};
