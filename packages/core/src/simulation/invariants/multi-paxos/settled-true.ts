import { ballotName, eraOf } from '../../../consensus/ballot.js';
import { membersWithRole } from '../../../consensus/membership/configuration.js';
import { snapshotsOf } from '../../../consensus/multi-paxos/placement.js';
import type { Invariant, Observer, Report } from '../../../consensus/observer.js';
import type { ConsensusEvent, ProposeEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';
import { type ChangingMembers, following, MembersInLog } from '../ballots/changing-members.js';

/**
 * SettledTrue (`RULES.md` §4.5, E1): when a leader proposes that an era is settled, the floor that it names is the slot of its barrier,
 * which is chosen, and the required number of the era's members hold everything below it in durable snapshots.
 */
export const settledTrue = (changes: ChangingMembers): Invariant => ({
  name: 'SettledTrue',
  recalls: ['acceptor', 'learner'],
  watch: (report) => {
    const members = new MembersInLog(changes);
    return following(members, new SettledTrue(members, report));
  },
});

class SettledTrue implements Observer {
  readonly traces = ['propose', 'vote', 'snapshotted'];
  /**
   * By generation, the slot below which everything is or was in a durable snapshot. A leader relies on reports: if a node has since
   * restarted on a stale copy, that is a disk fault.
   */
  readonly #held = new Map<string, number>();
  /** The slots in which a ballot proposed a barrier. */
  readonly #barriers = new Set<string>();
  /** The settlements already proposed. They may be proposed again after their conditions have ceased to hold. */
  readonly #said = new Set<string>();

  constructor(
    private readonly members: MembersInLog,
    private readonly report: Report,
  ) {}

  traced(node: string, traced: ConsensusEvent | { event: string }): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'snapshotted') {
      const data = this.members.present(node);
      this.#held.set(data, Math.max(this.#held.get(data) ?? 0, event.next));
    } else if (event.event === 'propose') this.#propose(node, event, event.commit);
    // At a fast step, no proposal is traced before its first vote.
    else if (event.event === 'vote' && event.ballot.step !== undefined) this.#propose(node, event, Number.POSITIVE_INFINITY);
  }

  #propose(node: string, { ballot, first, entries }: Pick<ProposeEvent, 'ballot' | 'first' | 'entries'>, commit: number): void {
    for (const [i, entry] of entries.entries()) {
      if (entry.type === EntryType.Barrier) this.#barriers.add(`${ballotName(ballot)} ${first + i}`);
      if (entry.type !== EntryType.Settled) continue;
      const { era, floor } = settledIn(entry);
      if (this.#said.has(`${era} ${floor}`)) continue;
      this.#said.add(`${era} ${floor}`);
      const said = `${node} proposes that era ${era} is settled, with floor ${floor}`;
      if (era !== eraOf(ballot)) this.report(`${said}, at a ballot of era ${eraOf(ballot)}`);
      else if (!this.#barriers.has(`${ballotName(ballot)} ${floor}`)) this.report(`${said}, where it has no barrier`);
      else if (commit <= floor) this.report(`${said}, and its barrier there is not chosen`);
      else this.#checkHeld(said, era, floor);
    }
  }

  #checkHeld(said: string, era: number, floor: number): void {
    const configuration = this.members.configuration(era);
    if (configuration === undefined) return;
    const nodesOf = (role: string): readonly string[] => membersWithRole(configuration, role).map(({ node }) => node);
    const { learners, needed } = snapshotsOf(nodesOf('acceptor'), nodesOf('learner'));
    const holders = learners.filter((learner) => (this.#held.get(this.members.present(learner)) ?? 0) >= floor);
    if (holders.length < needed)
      this.report(
        `${said}, and only ${holders.join(', ') || 'none'} of ${learners.join(', ')} hold everything below it; ${needed} are required`,
      );
  }
}
