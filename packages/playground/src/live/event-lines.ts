import type { BuiltInEventName } from '@synod/core';
import { eventText } from '@synod/operator/internal/browser';
import type { Lines } from '../viewer/prepared-recording.js';
import { electionsOf } from './elections.js';
import type { LiveView } from './live-view-builder.js';

/**
 * The node events that announce a new leader. The transcript shows one line per election instead of them, since the leader and all its
 * followers report the same election.
 */
const ELECTIONS: readonly string[] = ['leading', 'following'] satisfies BuiltInEventName[];

/**
 * Returns the nodes' recent events and a group's elections as transcript lines, oldest first. `startedAt` is the wall-clock time at time 0,
 * in ms since the epoch.
 */
export const linesIn = (liveView: Pick<LiveView, 'events' | 'view'>, group: string | undefined, startedAt: number): Lines => {
  const lineOf = (time: number, node: string, text: string) => ({
    at: time - startedAt,
    text: `${(time - startedAt).toFixed(3)}  ${node}  ${text}`,
  });
  const hasMany = liveView.view.groups.length > 1;
  const elections = group === undefined ? [] : electionsOf(liveView, group);
  return [
    ...elections.map(({ leader, ballot, reporter, at }) =>
      lineOf(
        at,
        reporter,
        `${reporter === leader ? 'was elected' : `follows ${leader}`} (ballot ${ballot})${hasMany ? `, group ${group}` : ''}`,
      ),
    ),
    ...[...liveView.events].flatMap(([node, all]) =>
      all
        .filter(({ event }) => !ELECTIONS.includes(event))
        .map(({ time, groups, ...event }) => {
          const groupSuffix =
            event.group === undefined || !hasMany ? '' : groups === undefined ? `, group ${event.group}` : `, ${groups} groups`;
          return lineOf(time, node, `${eventText(event, node)}${groupSuffix}`);
        }),
    ),
  ].sort((a, b) => a.at - b.at);
};
