import type { BuiltInEventName } from '@synod/core';
import { type ClusterView, eventText } from '@synod/operator/internal/browser';
import type { Lines } from '../viewer/prepared-recording.js';
import { electionsOf } from './elections.js';
import type { EventLog, LoggedEvent } from './event-log.js';

/**
 * The node events that announce a new leader. The transcript shows one line per election instead of them, since the leader and all its
 * followers report the same election.
 */
const ELECTIONS: readonly string[] = ['leading', 'following'] satisfies BuiltInEventName[];

/**
 * Returns the nodes' events and a group's elections as transcript lines, oldest first. `startedAt` is the wall-clock time at time 0, in ms
 * since the epoch.
 */
export const linesIn = (events: EventLog['all'], view: ClusterView, group: string | undefined, startedAt: number): Lines => {
  const lineOf = ({ time, shownAt }: LoggedEvent, node: string, text: string) => ({
    at: shownAt,
    occurredAt: time - startedAt,
    text: `${(time - startedAt).toFixed(3)}  ${node}  ${text}`,
  });
  const hasMany = view.groups.length > 1;
  const elections = group === undefined ? [] : electionsOf({ events, view }, group);
  return [
    ...elections.map(({ leader, ballot, reporter, source }) =>
      lineOf(
        source,
        reporter,
        `${reporter === leader ? 'was elected' : `follows ${leader}`} (ballot ${ballot})${hasMany ? `, group ${group}` : ''}`,
      ),
    ),
    ...[...events].flatMap(([node, all]) =>
      all
        .filter(({ event }) => !ELECTIONS.includes(event))
        .map((logged) => {
          const { time: _time, shownAt: _shownAt, groups, ...event } = logged;
          const groupSuffix =
            event.group === undefined || !hasMany ? '' : groups === undefined ? `, group ${event.group}` : `, ${groups} groups`;
          return lineOf(logged, node, `${eventText(event, node)}${groupSuffix}`);
        }),
    ),
  ].sort((a, b) => a.occurredAt - b.occurredAt);
};
