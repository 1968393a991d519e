import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import { membersWithRole } from '../../../consensus/membership/configuration-helpers.js';
import { type Placement, snapshotsOf } from '../../../consensus/multi-paxos/shared/role-placement.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { type ChangingMembers, following, MembershipTracker } from '../ballots/membership-tracker.js';

/**
 * GCSound (van Renesse and Altinbuken, Paxos Made Moderately Complex, §4.2): everything that an acceptor has truncated was in the durable
 * snapshots of as many learners as the placement requires, and is still in at least one. Snapshots hold executed entries, and LearnSound
 * checks that these were chosen.
 *
 * If a disk is lost or rolled back, its snapshot is gone but still counts towards the required number: the other snapshots make up for that
 * loss.
 */
export const gcSound = ({ snapshots }: Pick<Placement, 'snapshots'>, changes?: ChangingMembers): Invariant => ({
  name: 'GCSound',
  recalls: ['learner'],
  watch: (report) => {
    if (changes === undefined) return new GCSound(() => [snapshots], report);
    const members = new MembershipTracker(changes);
    return following(members, new GCSound(() => snapshotsIn(members), report));
  },
});

/**
 * Returns how many learners must hold a snapshot before the log is truncated, as one rule for the newest membership and one for the
 * previous. Both apply, because a leader uses the rule of its own membership, and a previous member may still lead.
 */
const snapshotsIn = (members: MembershipTracker): readonly Placement['snapshots'][] =>
  [members.newest, members.newest - 1].flatMap((era) => {
    const configuration = members.configuration(era);
    if (configuration === undefined) return [];
    const nodesOf = (role: string): readonly string[] => membersWithRole(configuration, role).map(({ node }) => node);
    return [snapshotsOf(nodesOf('acceptor'), nodesOf('learner'))];
  });

class GCSound implements Observer {
  readonly traces = ['snapshotted', 'truncate'];
  /** By node, the highest log position that any of its durable snapshots has ever covered. */
  readonly #furthestSnapshots = new Map<string, number>();
  /** By node, the log position that its current durable snapshot covers. */
  readonly #currentSnapshots = new Map<string, number>();

  constructor(
    /**
     * Returns the rules for how many learners must hold a snapshot before the log is truncated. A truncation must satisfy any one of them.
     */
    private readonly snapshots: () => readonly Placement['snapshots'][],
    private readonly report: Report,
  ) {}

  wiped(node: string): void {
    this.#currentSnapshots.delete(node);
  }

  recovered({ node, role }: Address, { checkpoint }: RecoveredRole): void {
    // Forget the snapshot of a learner that restarts without one. A learner that does recover a snapshot reports it immediately.
    if (role === 'learner' && checkpoint === undefined) this.#currentSnapshots.delete(node);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'snapshotted') {
      this.#furthestSnapshots.set(node, Math.max(event.next, this.#furthestSnapshots.get(node) ?? 0));
      // Overwrite even with a lower position: after a restart on older data, the earlier incarnation's snapshot is gone.
      this.#currentSnapshots.set(node, event.next);
    } else if (event.event === 'truncate') this.#truncate(node, event.below);
  }

  #truncate(node: string, below: number): void {
    const found = this.snapshots().map(({ learners, needed }) => {
      const holders = learners.filter((learner) => (this.#furthestSnapshots.get(learner) ?? 0) >= below);
      return { learners, needed, holders, isEnough: holders.length >= needed };
    });
    const [{ learners, needed, holders }] = found as [(typeof found)[number]];
    if (!found.some(({ isEnough }) => isEnough))
      this.report(
        `${node} truncated the log below slot ${below}, which only ${holders.length} of ${learners.join(', ')} held in durable snapshots; ${needed} are required`,
      );
    else if (![...this.#currentSnapshots.values()].some((next) => next >= below))
      this.report(`${node} truncated the log below slot ${below}, and no snapshot that holds it is left`);
  }
}
