import type { LiveView } from './cluster.js';

/** An election that a node won. */
export interface Election {
  readonly leader: string;
  readonly ballot: string;
  /** When the leader was elected, in ms since the epoch. */
  readonly at: number;
}

/**
 * Returns a group's elections, newest first, from the `leading` and `following` events that the nodes retain. An event that was merged
 * across groups names only the first group and its ballot, so it counts for another group only if the same ballot is active there.
 */
export const electionsOf = ({ events, view }: Pick<LiveView, 'events' | 'view'>, group: string): readonly Election[] => {
  const known = new Map<string, Election>();
  const told = view.groups.find(({ name }) => name === group)?.told.values() ?? [];
  const inForce = new Set([...told].map(({ ballot }) => ballot));
  for (const [node, all] of events)
    for (const { event, group: of, groups = 1, ballot, leader, time: at } of all) {
      if ((event !== 'leading' && event !== 'following') || (of !== group && (groups === 1 || !inForce.has(String(ballot))))) continue;
      const before = known.get(String(ballot));
      if (before === undefined || at < before.at)
        known.set(String(ballot), { leader: event === 'leading' ? node : String(leader), ballot: String(ballot), at });
    }
  return [...known.values()].sort((a, b) => b.at - a.at);
};
