import { eventText } from '../../../operator/src/event-text.js';
import type { Lines } from '../viewer/shown.js';
import type { LiveView } from './cluster.js';
import { electionsOf } from './elections.js';

/** The events that are replaced by one line per election. Otherwise the new leader and all its followers would report the same thing. */
const ELECTIONS: readonly string[] = ['leading', 'following'];

/**
 * Returns the nodes' recent events and a group's elections as transcript lines, oldest first. `begun` is the wall-clock time at time 0, in
 * ms since the epoch.
 */
export const linesIn = (seen: Pick<LiveView, 'events' | 'view'>, group: string | undefined, begun: number): Lines => {
  const lineOf = (time: number, node: string, text: string) => ({
    at: time - begun,
    text: `${(time - begun).toFixed(3)}  ${node}  ${text}`,
  });
  const hasMany = seen.view.groups.length > 1;
  const elections = group === undefined ? [] : electionsOf(seen, group);
  return [
    ...elections.map(({ leader, ballot, at }) => lineOf(at, leader, `was elected (ballot ${ballot})`)),
    ...[...seen.events].flatMap(([node, all]) =>
      all
        .filter(({ event }) => !ELECTIONS.includes(event))
        .map(({ time, groups, ...event }) => {
          const of = event.group === undefined || !hasMany ? '' : groups === undefined ? `, group ${event.group}` : `, ${groups} groups`;
          return lineOf(time, node, `${eventText(event, node)}${of}`);
        }),
    ),
  ].sort((a, b) => a.at - b.at);
};
