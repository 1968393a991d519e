import { ballotNamed, sameBallot } from '../../../consensus/ballot.js';
import type { Invariant } from '../../../consensus/observer.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { membershipAfter } from '../../../replication/log/member-entries.js';
import { FOUNDER_GENERATION } from '../../../replication/log/membership.js';
import { type ChangingMembers, following, MembersInLog } from '../ballots/changing-members.js';

/**
 * NewcomersReady (`RULES.md` §4.5): a machine is proposed as a member only after its lag has been at most `tail` slots. Otherwise an empty
 * node that may never catch up would count.
 */
export const newcomersReady = (tail: number, changes: ChangingMembers): Invariant => ({
  name: 'NewcomersReady',
  recalls: ['acceptor', 'learner'],
  watch: (report) => {
    const members = new MembersInLog(changes);
    /** All slots below this one are chosen. */
    let chosen = 0;
    /** The generations of all nodes that have ever been ready. */
    const ready = new Set<string>();
    const executed = (node: string, next: number): void => {
      if (next + tail >= chosen) ready.add(members.present(node));
    };
    return following(members, {
      traces: ['choose', 'apply', 'install', 'snapshotted', 'propose'],
      // A node that starts while the log is short is ready even though it is empty.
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
    });
  },
});
