import type { EventView } from '@synod/core/internal/text';
import { formatList, type PastEvent, spanText } from '@synod/operator/internal/browser';
import type { LiveView } from './live-view-builder.js';

export interface Election<Event extends PastEvent> {
  readonly leader: string;
  readonly ballot: string;
  /** The leader itself or, if its event is no longer available, the first node to follow it. That one may have started much later. */
  readonly reporter: string;
  /** The reporter's event. */
  readonly source: Event;
}

/**
 * Returns a group's elections, newest first, from the nodes' recent `leading` and `following` events.
 *
 * Nodes merge simultaneous events of several groups into one, which names only the first group and its ballot. Such an event counts for
 * another group only if that group currently has the same ballot.
 */
export const electionsOf = <Event extends PastEvent>(
  { events, view }: Pick<LiveView, 'view'> & { readonly events: ReadonlyMap<string, readonly Event[]> },
  group: string,
): readonly Election<Event>[] => {
  const byBallot = new Map<string, Election<Event>>();
  const reports = view.groups.find(({ name }) => name === group)?.reports.values() ?? [];
  const activeBallots = new Set([...reports].map(({ ballot }) => ballot));
  for (const [node, all] of events)
    for (const source of all) {
      const { event, group: eventGroup, groups = 1, ballot, leader, time } = source as PastEvent & EventView;
      if ((event !== 'leading' && event !== 'following') || (eventGroup !== group && (groups === 1 || !activeBallots.has(String(ballot)))))
        continue;
      const before = byBallot.get(String(ballot));
      const isLeader = event === 'leading';
      if (before === undefined || isLeader || (before.reporter !== before.leader && time < before.source.time))
        byBallot.set(String(ballot), { leader: isLeader ? node : String(leader), ballot: String(ballot), reporter: node, source });
    }
  return [...byBallot.values()].sort((a, b) => b.source.time - a.source.time);
};

/**
 * Says when a group's leader won its ballot, if its own status confirms that it leads. That is not how long it has led: it may have been
 * suspended since, and it takes a new ballot at each membership change.
 */
export const ballotAgeText = (seen: Pick<LiveView, 'events' | 'view' | 'now'>, group: string): string | undefined => {
  const { leader, reports } = seen.view.groups.find(({ name }) => name === group) ?? {};
  if (leader === undefined) return undefined;
  const own = reports?.get(leader);
  if (own?.leader !== leader) {
    const reporters = [...(reports ?? [])].filter(([, report]) => report.leader === leader).map(([node]) => node);
    return reporters.length === 0 ? undefined : `according to ${formatList(reporters.sort())}`;
  }
  const election = electionsOf(seen, group).find(({ reporter, ballot }) => reporter === leader && ballot === own.ballot);
  return election && `won its current ballot ${spanText(seen.now - election.source.time)} ago`;
};
