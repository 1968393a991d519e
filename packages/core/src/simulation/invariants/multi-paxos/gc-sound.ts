import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import { membersWithRole } from '../../../consensus/membership/configuration.js';
import { type Placement, snapshotsOf } from '../../../consensus/multi-paxos/placement.js';
import type { Invariant, Observer, Report } from '../../../consensus/observer.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { type ChangingMembers, following, MembersInLog } from '../ballots/changing-members.js';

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
    const members = new MembersInLog(changes);
    return following(members, new GCSound(() => snapshotsIn(members), report));
  },
});

/**
 * Returns the snapshot requirements that a leader may apply. It uses its ballot's members: the newest, or the previous ones while they may
 * still lead.
 */
const snapshotsIn = (members: MembersInLog): readonly Placement['snapshots'][] =>
  [members.newest, members.newest - 1].flatMap((era) => {
    const configuration = members.configuration(era);
    if (configuration === undefined) return [];
    const nodesOf = (role: string): readonly string[] => membersWithRole(configuration, role).map(({ node }) => node);
    return [snapshotsOf(nodesOf('acceptor'), nodesOf('learner'))];
  });

class GCSound implements Observer {
  readonly traces = ['snapshotted', 'truncate'];
  /** By node, the end of the furthest durable snapshot that it ever had (`#ever`), and of its current one (`#held`). */
  readonly #ever = new Map<string, number>();
  readonly #held = new Map<string, number>();

  constructor(
    /** Returns the alternative snapshot requirements. Meeting any one of them is enough. */
    private readonly snapshots: () => readonly Placement['snapshots'][],
    private readonly report: Report,
  ) {}

  wiped(node: string): void {
    this.#held.delete(node);
  }

  recovered({ node, role }: Address, { checkpoint }: RecoveredRole): void {
    // A learner that does recover a snapshot reports it immediately.
    if (role === 'learner' && checkpoint === undefined) this.#held.delete(node);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'snapshotted') {
      this.#ever.set(node, Math.max(event.next, this.#ever.get(node) ?? 0));
      // The snapshot may be older than an earlier incarnation's, which is then gone.
      this.#held.set(node, event.next);
    } else if (event.event === 'truncate') this.#truncate(node, event.below);
  }

  #truncate(node: string, below: number): void {
    const found = this.snapshots().map(({ learners, needed }) => {
      const holders = learners.filter((learner) => (this.#ever.get(learner) ?? 0) >= below);
      return { learners, needed, holders, isEnough: holders.length >= needed };
    });
    const [{ learners, needed, holders }] = found as [(typeof found)[number]];
    if (!found.some(({ isEnough }) => isEnough))
      this.report(
        `${node} truncated the log below slot ${below}, which only ${holders.length} of ${learners.join(', ')} held in durable snapshots; ${needed} are required`,
      );
    else if (![...this.#held.values()].some((next) => next >= below))
      this.report(`${node} truncated the log below slot ${below}, and no snapshot that holds it is left`);
  }
}
