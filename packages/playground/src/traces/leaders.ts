import { type Ballot, compareBallots, formatBallot } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';
import { isTextEvent } from './events.js';

/** Min length in ms of a leaderless period that is reported. An election after a graceful step-down is shorter. */
const MIN_LEADERLESS_MS = 100;

interface Leaderless {
  readonly from: number;
  readonly why: string;
  /** Descriptions of the campaigns during the period, and their outcomes. */
  readonly tries: string[];
  /** The reason that a node gave for the unavailability. */
  obstacle?: string;
}

const secondsOf = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** Describes each period in which a group had no leader, and its cause. */
export const leaderlessIn = (events: readonly TracedEvent[], end: number, timeOf: (at: number) => string): readonly string[] => {
  const told: string[] = [];
  let leader: string | undefined;
  let newest: Ballot = { round: 0, node: '' };
  let now: Leaderless | undefined;
  const lost = (at: number, why: string): void => {
    now ??= { from: at, why, tries: [] };
    leader = undefined;
  };
  /** Records a new leader. Older ballots are ignored, because some nodes learn of a leader only after another has taken over. */
  const leads = (at: number, ballot: Ballot): void => {
    if (compareBallots(ballot, newest) <= 0) return;
    newest = ballot;
    leader = ballot.node;
    if (now !== undefined) tell(now, at, `${leader} became the leader with ballot ${formatBallot(ballot)}`);
    now = undefined;
  };
  const tell = ({ from, why, tries, obstacle }: Leaderless, to: number, then: string): void => {
    if (to - from < MIN_LEADERLESS_MS) return;
    const reasons = [why, ...(obstacle === undefined ? [] : [obstacle]), ...tries.slice(-MAX_LISTED_CAMPAIGNS), then];
    told.push(`At ${timeOf(from)}, there was no leader for ${secondsOf(to - from)}. ${reasons.map(sentence).join(' ')}`);
  };
  for (const event of events) {
    const { at, node } = event;
    const { ballot, by } = event as TracedEvent & { readonly ballot?: Ballot; readonly by?: Ballot };
    const name = ballot === undefined ? '' : formatBallot(ballot);
    // A vote shows that the ballot's owner leads, even if the owner's own trace is missing.
    if (ballot !== undefined && (event.event === 'lead' || event.event === 'vote')) leads(at, ballot);
    else if (event.event === 'stand') {
      if (leader !== undefined && leader !== node) lost(at, `The leader, ${leader}, stopped responding`);
      now?.tries.push(`${node} started an election with ballot ${name} after ${secondsOf(at - now.from)}`);
    } else if (event.event === 'preempted' && by !== undefined)
      now?.tries.push(`${node} abandoned ballot ${name}, because other nodes had promised ${formatBallot(by)}`);
    else if (event.event === 'failure' && node === leader) lost(at, `The leader, ${node}, failed`);
    else if (isTextEvent(event)) {
      if (event.of === 'stepped down' && node === leader) lost(at, `${node} ${event.text}`);
      else if (event.of === 'transport' && event.status === 'disconnected' && event.other === leader && leader !== undefined)
        lost(at, `The leader, ${leader}, disconnected: ${node} ${event.text}`);
      else if (event.of === 'unavailable' && now !== undefined) now.obstacle = `${node} ${event.text}`;
    }
  }
  if (now !== undefined) tell(now, end, 'There was still no leader when the trace ended');
  return told;
};

const MAX_LISTED_CAMPAIGNS = 4;

const sentence = (text: string): string => `${text.replace(/\.$/, '')}.`;
