import { ballotName, eraOf } from '../../../consensus/ballot.js';
import { membersWithRole } from '../../../consensus/membership/configuration-helpers.js';
import { snapshotsOf } from '../../../consensus/multi-paxos/shared/role-placement.js';
import type { Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent, ProposeEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';
import { type MembershipTracker, membershipInvariant } from '../ballots/membership-tracker.js';

/**
 * SettledTrue (`RULES.md` §4.5, E1): a leader proposes to complete a membership change only when the previous members are no longer needed.
 * The slot that it names (the floor) holds its own first entry (its barrier), which is chosen, and the required number of the new members
 * hold everything below it in durable snapshots.
 */
export const settledTrue = membershipInvariant(
  { name: 'SettledTrue', recalls: ['acceptor', 'learner'] },
  (members, report) => new ReconfigurationCompletesSafely(members, report),
);

class ReconfigurationCompletesSafely implements Observer {
  readonly traces = ['propose', 'vote', 'snapshotted'];
  /**
   * By data directory ID, the highest slot that a durable snapshot there has ever reached. It never decreases, because a leader may rely on
   * what a node reported, even if a disk fault has since rolled that node back to a stale copy.
   */
  readonly #snapshotEnds = new Map<string, number>();
  /** The ballot and slot of each proposed barrier, the entry that a new leader adds after the ones it recovered. */
  readonly #barriers = new Set<string>();
  /**
   * The entries that complete a membership change (`Settled`) and that were already checked. Only an entry's first proposal is checked,
   * because a leader may propose it again after its preconditions have ceased to hold.
   */
  readonly #proposed = new Set<string>();

  constructor(
    private readonly members: MembershipTracker,
    private readonly report: Report,
  ) {}

  traced(node: string, traced: ConsensusEvent | { event: string }): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'snapshotted') {
      const generation = this.members.present(node);
      this.#snapshotEnds.set(generation, Math.max(this.#snapshotEnds.get(generation) ?? 0, event.next));
    } else if (event.event === 'propose') this.#propose(node, event, event.commit);
    // Treat a vote in a Fast Paxos round as a proposal, because no proposal is traced before the first vote there.
    else if (event.event === 'vote' && event.ballot.step !== undefined) this.#propose(node, event, Number.POSITIVE_INFINITY);
  }

  #propose(node: string, { ballot, first, entries }: Pick<ProposeEvent, 'ballot' | 'first' | 'entries'>, commit: number): void {
    for (const [i, entry] of entries.entries()) {
      if (entry.type === EntryType.Barrier) this.#barriers.add(`${ballotName(ballot)} ${first + i}`);
      if (entry.type !== EntryType.Settled) continue;
      const { era, floor } = settledIn(entry);
      if (this.#proposed.has(`${era} ${floor}`)) continue;
      this.#proposed.add(`${era} ${floor}`);
      const description = `${node} proposes that era ${era} is settled, with floor ${floor}`;
      if (era !== eraOf(ballot)) this.report(`${description}, at a ballot of era ${eraOf(ballot)}`);
      else if (!this.#barriers.has(`${ballotName(ballot)} ${floor}`)) this.report(`${description}, where it has no barrier`);
      else if (commit <= floor) this.report(`${description}, and its barrier there is not chosen`);
      else this.#checkSnapshots(description, era, floor);
    }
  }

  #checkSnapshots(description: string, era: number, floor: number): void {
    const configuration = this.members.configuration(era);
    if (configuration === undefined) return;
    const nodesOf = (role: string): readonly string[] => membersWithRole(configuration, role).map(({ node }) => node);
    const { learners, needed } = snapshotsOf(nodesOf('acceptor'), nodesOf('learner'));
    const holders = learners.filter((learner) => (this.#snapshotEnds.get(this.members.present(learner)) ?? 0) >= floor);
    if (holders.length < needed)
      this.report(
        `${description}, and only ${holders.join(', ') || 'none'} of ${learners.join(', ')} hold everything below it; ${needed} are required`,
      );
  }
}
