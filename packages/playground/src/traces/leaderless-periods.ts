import { type Ballot, compareBallots, formatBallot } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';
import { isTextEvent } from './merge-traces.js';

/** Min length in ms of a leaderless period that is reported. An election after a graceful step-down is shorter. */
const MIN_LEADERLESS_MS = 100;

interface LeaderlessPeriod {
  readonly from: number;
  readonly why: string;
  /** Descriptions of the election attempts made while the group had no leader, and of their outcomes. */
  readonly tries: string[];
  /** The reason that a node gave for the unavailability. */
  obstacle?: string;
}

const secondsOf = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** Describes each period in which a group had no leader, and its cause. */
export const leaderlessIn = (events: readonly TracedEvent[], end: number, timeOf: (at: number) => string): readonly string[] => {
  const reports: string[] = [];
  let leader: string | undefined;
  let newest: Ballot = { round: 0, node: '' };
  let period: LeaderlessPeriod | undefined;
  /** Starts a period but keeps `leader`, because one node's lost connection does not prove that the leader is gone. */
  const onLeaderSuspected = (at: number, why: string): void => {
    period ??= { from: at, why, tries: [] };
  };
  const onLeaderLost = (at: number, why: string): void => {
    onLeaderSuspected(at, why);
    leader = undefined;
  };
  /** Discards a period in which the leader was only suspected. */
  const onLeaderSeen = (): void => {
    if (leader !== undefined && period?.tries.length === 0) period = undefined;
  };
  /**
   * Records that the owner of `ballot` leads, which ends any leaderless period. Ignores a ballot that is not the highest so far, because
   * some nodes learn of a leader only after another has taken over.
   */
  const onLeader = (at: number, ballot: Ballot): void => {
    const order = compareBallots(ballot, newest);
    if (order === 0) onLeaderSeen();
    if (order <= 0) return;
    newest = ballot;
    leader = ballot.node;
    if (period !== undefined) report(period, at, `${leader} became the leader with ballot ${formatBallot(ballot)}`);
    period = undefined;
  };
  const report = ({ from, why, tries: campaigns, obstacle }: LeaderlessPeriod, to: number, outcome: string): void => {
    if (to - from < MIN_LEADERLESS_MS) return;
    const reasons = [why, ...(obstacle === undefined ? [] : [obstacle]), ...campaigns.slice(-MAX_LISTED_CAMPAIGNS), outcome];
    reports.push(`At ${timeOf(from)}, there was no leader for ${secondsOf(to - from)}. ${reasons.map(sentence).join(' ')}`);
  };
  for (const event of events) {
    const { at, node } = event;
    const { ballot, by } = event as TracedEvent & { readonly ballot?: Ballot; readonly by?: Ballot };
    const name = ballot === undefined ? '' : formatBallot(ballot);
    // Treat a vote as evidence that the node that started its ballot is the leader, since that node's own trace may be missing.
    if (ballot !== undefined && (event.event === 'lead' || event.event === 'vote')) onLeader(at, ballot);
    else if (event.event === 'stand') {
      if (leader !== undefined && leader !== node) onLeaderLost(at, `The leader, ${leader}, stopped responding`);
      period?.tries.push(`${node} started an election with ballot ${name} after ${secondsOf(at - period.from)}`);
    } else if (event.event === 'preempted' && by !== undefined)
      period?.tries.push(`${node} abandoned ballot ${name}, because other nodes had promised ${formatBallot(by)}`);
    else if (event.event === 'failure' && node === leader) onLeaderLost(at, `The leader, ${node}, failed`);
    else if (isTextEvent(event)) {
      if (event.of === 'stepped down' && node === leader) onLeaderLost(at, `${node} ${event.text}`);
      else if (event.of === 'transport' && event.other === leader && leader !== undefined) {
        if (event.status === 'disconnected') onLeaderSuspected(at, `The leader, ${leader}, disconnected: ${node} ${event.text}`);
        // After a reported unavailability, the connection may be to a restarted process, which no longer leads.
        else if (event.status === 'connected' && period?.obstacle === undefined) onLeaderSeen();
      } else if (event.of === 'unavailable' && period !== undefined) period.obstacle = `${node} ${event.text}`;
    }
  }
  if (period !== undefined) report(period, end, 'There was still no leader when the trace ended');
  return reports;
};

const MAX_LISTED_CAMPAIGNS = 4;

const sentence = (text: string): string => `${text.replace(/\.$/, '')}.`;
