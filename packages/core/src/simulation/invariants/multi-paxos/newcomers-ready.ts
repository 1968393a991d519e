import { ballotNamed, sameBallot } from '../../../consensus/ballot.js';
import type { Invariant } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { membershipAfter } from '../../../replication/log/member-entries.js';
import { FOUNDER_GENERATION } from '../../../replication/log/membership.js';
import { type ChangingMembers, membershipInvariant } from '../ballots/membership-tracker.js';

/**
 * NewcomersReady (`RULES.md` §4.5): a machine is proposed as a member only after it has caught up to within `tail` slots of the log's end.
 * Otherwise an empty node that may never catch up would count as a member.
 */
export const newcomersReady = (tail: number, changes: ChangingMembers): Invariant =>
  membershipInvariant({ name: 'NewcomersReady', recalls: ['acceptor', 'learner'] }, (members, report) => {
    /** All slots below this one are chosen. */
    let chosen = 0;
    /** The data directory IDs of all nodes that have ever been at most `tail` slots behind, and so may become members. */
    const ready = new Set<string>();
    const executed = (node: string, next: number): void => {
      if (next + tail >= chosen) ready.add(members.present(node));
    };
    return {
      traces: ['choose', 'apply', 'install', 'snapshotted', 'propose'],
      // A node that starts while the log is at most `tail` slots long counts as caught up, even though it has executed nothing.
      recovered: ({ node }) => executed(node, 0),
      traced: (node, traced) => {
        const event = traced as ConsensusEvent;
        if (event.event === 'choose') chosen = Math.max(chosen, event.first + event.entries.length);
        else if (event.event === 'apply') executed(node, event.slot + 1);
        else if (event.event === 'install' || event.event === 'snapshotted') executed(node, event.next);
        else if (event.event === 'propose' && chosen > tail)
          for (const entry of event.entries) {
            if (entry.type !== EntryType.Members || !sameBallot(ballotNamed(entry.firstBallot ?? ''), event.ballot)) continue;
            for (const { node: name, data, roles } of membershipAfter(entry, undefined)?.newest.members ?? [])
              if (data !== FOUNDER_GENERATION && !ready.has(data) && roles.some((role) => role === '*' || role === 'learner'))
                report(`${node} proposes ${name} as a member, which was never less than ${tail} slots behind`);
          }
      },
    };
  })(changes);
