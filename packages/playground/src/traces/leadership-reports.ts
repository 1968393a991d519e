import type { BuiltInEventName } from '@synod/core';
import { type Ballot, formatBallot } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';
import { LEADER_EVENT_BALLOT } from '../history/text-patterns.js';
import { isTextEvent } from './merge-traces.js';

const MAX_REPORTS = 12;
const OUTAGE_EVENTS: readonly BuiltInEventName[] = ['unavailable', 'read-only', 'available', 'stepped down', 'failed'];
const LIMITS =
  'A node reports an outage only after some seconds, and traces omit ordinary heartbeats. A gap between votes can be an outage, idle time or missing data: the trace of a killed node omits most votes. The messages in the diagram are inferred.';

/**
 * Quotes what the nodes reported about outages and new leaders. It infers no leaderless periods: one node's trace cannot distinguish a lost
 * leader from its own isolation, and an idle leader leaves no events.
 */
export const leadershipReportsIn = (events: readonly TracedEvent[], timeOf: (at: number) => string): readonly string[] => {
  const reports: string[] = [];
  const reportedBallots = new Set<string>();
  /** The time of the last vote at each ballot. */
  const lastVotes = new Map<string, number>();
  const gapBefore = (at: number, ballot: string): string => {
    const [last] = [...lastVotes].filter(([other]) => other !== ballot).sort(([, one], [, other]) => other - one);
    return last === undefined
      ? ''
      : ` The last recorded vote at another ballot, ${last[0]}, was ${((at - last[1]) / 1000).toFixed(1)} s earlier.`;
  };
  for (const event of events) {
    const { at, node } = event;
    // The votes of EPaxos have no ballot.
    if (event.event === 'vote' && event.ballot !== undefined) {
      const { round, node: owner } = event.ballot as Ballot;
      lastVotes.set(formatBallot({ round, node: owner }), at);
    }
    if (!isTextEvent(event)) continue;
    const report = `At ${timeOf(at)}, ${node} reported that it ${event.text.replace(/\.$/, '')}.`;
    const [, ballot] = LEADER_EVENT_BALLOT.exec(event.text) ?? [];
    if (OUTAGE_EVENTS.includes(event.of)) reports.push(report);
    else if (ballot !== undefined && !reportedBallots.has(ballot)) {
      reportedBallots.add(ballot);
      reports.push(`${report}${gapBefore(at, ballot)}`);
    }
  }
  return [
    ...(reports.length > MAX_REPORTS ? [`These are the last ${MAX_REPORTS} of ${reports.length} reports.`] : []),
    ...reports.slice(-MAX_REPORTS),
    LIMITS,
  ];
};
