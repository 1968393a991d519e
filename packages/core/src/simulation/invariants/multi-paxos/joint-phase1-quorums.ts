import { type Ballot, ballotName, beginOf, eraOf, formatBallot } from '../../../consensus/ballot.js';
import type { Invariant } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';
import type { AcceptorEvidence } from '../ballots/acceptor-evidence.js';
import { type ChangingMembers, membershipInvariant } from '../ballots/membership-tracker.js';

/**
 * ErasCovered (`RULES.md` §4.5): a leader's ballot was promised by a phase-1 quorum of its era (membership configuration) and, until the
 * change to that era is complete, by a phase-1 quorum of the previous era. Each acceptor counts only with the data directory (generation)
 * with which it is listed as a member.
 */
export const erasCovered = (changes: ChangingMembers, evidence: AcceptorEvidence): Invariant =>
  membershipInvariant({ name: 'ErasCovered', overhears: evidence.receiverRoles, recalls: [evidence.acceptor] }, (members, report) => {
    /** By ballot, the acceptors that promised it, each as its node name and the ID of its data directory. */
    const promised = new Map<string, Set<string>>();
    let settled = 0;
    const isCovered = (era: number, ballot: Ballot): boolean => {
      const by = promised.get(ballotName(ballot)) ?? new Set();
      const quorum = members.quorum(era);
      const counted = quorum?.members.filter((node) => by.has(`${node} ${members.listed(node, { ...ballot, round: beginOf(era) })}`));
      return quorum?.isPhase1(new Set(counted)) ?? true;
    };
    return {
      traces: ['propose', 'vote', 'lead'],
      messageKinds: ['promise'],
      received: ({ from: { node }, message }) => {
        const reply = evidence.replyIn(message);
        if (reply === undefined) return;
        promised.getOrInsertComputed(ballotName(reply.ballot), () => new Set()).add(`${node} ${members.author(node, reply)}`);
      },
      traced: (node, traced) => {
        const event = traced as ConsensusEvent;
        // In protocols where not only the leader proposes, a vote may be the first sign of a proposal.
        if (event.event === 'propose' || event.event === 'vote') {
          for (const entry of event.entries) if (entry.type === EntryType.Settled) settled = Math.max(settled, settledIn(entry).era);
        } else if (event.event === 'lead') {
          const era = eraOf(event.ballot);
          for (const each of settled < era ? [era, era - 1] : [era])
            if (!isCovered(each, event.ballot))
              report(`${node} leads with ${formatBallot(event.ballot)}, which no phase-1 quorum of era ${each} has promised`);
        }
      },
    };
  })(changes);
