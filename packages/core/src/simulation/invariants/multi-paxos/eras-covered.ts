import { type Ballot, ballotName, beginOf, eraOf, formatBallot } from '../../../consensus/ballot.js';
import type { Invariant } from '../../../consensus/observer.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';
import type { AcceptorEvidence } from '../ballots/acceptor-evidence.js';
import { type ChangingMembers, following, MembersInLog } from '../ballots/changing-members.js';

/**
 * ErasCovered (`RULES.md` §4.5): a leader's ballot was promised by a phase-1 quorum of its era's acceptors and, until that era is settled,
 * by a phase-1 quorum of the previous era's. Each acceptor counts only with the generation under which it is a member.
 */
export const erasCovered = (changes: ChangingMembers, evidence: AcceptorEvidence): Invariant => ({
  name: 'ErasCovered',
  overhears: evidence.hearers,
  recalls: [evidence.acceptor],
  watch: (report) => {
    const members = new MembersInLog(changes);
    /** By ballot, the acceptors that promised it, as name and generation. */
    const promised = new Map<string, Set<string>>();
    let settled = 0;
    const isCovered = (era: number, ballot: Ballot): boolean => {
      const by = promised.get(ballotName(ballot)) ?? new Set();
      const quorum = members.quorum(era);
      const counted = quorum?.members.filter((node) => by.has(`${node} ${members.listed(node, { ...ballot, round: beginOf(era) })}`));
      return quorum?.isPhase1(new Set(counted)) ?? true;
    };
    return following(members, {
      traces: ['propose', 'vote', 'lead'],
      hears: ['promise'],
      received: ({ from: { node }, message }) => {
        const told = evidence.told(message);
        if (told === undefined) return;
        const name = ballotName(told.ballot);
        let by = promised.get(name);
        if (by === undefined) promised.set(name, (by = new Set()));
        by.add(`${node} ${members.author(node, told)}`);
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
    });
  },
});
