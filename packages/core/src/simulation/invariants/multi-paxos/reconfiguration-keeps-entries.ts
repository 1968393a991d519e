import type { TraceEvent } from '../../../actor/effect.js';
import { eraOf } from '../../../consensus/ballot.js';
import { membersWithRole } from '../../../consensus/membership/configuration-helpers.js';
import { placed } from '../../../consensus/multi-paxos/shared/role-placement.js';
import type { Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ChooseEvent, ConsensusEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';
import { type MembershipTracker, membershipInvariant } from '../ballots/membership-tracker.js';

/**
 * NothingLost (`RULES.md` §4.5, E2 to E4): once a membership change is complete, every phase-1 quorum of the new acceptors finds every
 * chosen entry, except entries that the required number of the new members hold in durable snapshots. The previous members may be gone by
 * then, with all their data. Each quorum finds the entries chosen under the new membership itself, from the highest truncation point of its
 * acceptors on.
 */
export const nothingLost = membershipInvariant(
  { name: 'NothingLost', recalls: ['acceptor', 'learner'] },
  (members, report) => new ReconfigurationKeepsEntries(members, report),
);

class ReconfigurationKeepsEntries implements Observer {
  readonly traces = ['choose', 'truncate', 'snapshotted', 'substitute'];
  /** For each node's data directory, by ID, the slot below which everything has been in a durable snapshot. */
  readonly #snapshotEnds = new Map<string, number>();
  /** For each acceptor, by data directory ID, the slot below which it has truncated its votes. */
  readonly #truncatedBelow = new Map<string, number>();
  /**
   * For each slot, the number of the last membership configuration (era) under which it was chosen. A completed membership change removes
   * the slots that the new members hold only in snapshots.
   */
  readonly #chosen = new Map<number, number>();
  /** By era and member, the data directory whose snapshot counts up to the floor, because a request to replace the member was pending. */
  readonly #substitutes = new Map<string, string>();
  #settled = { era: 0, floor: 0 };

  constructor(
    private readonly members: MembershipTracker,
    private readonly report: Report,
  ) {}

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    const generation = this.members.present(node);
    if (event.event === 'choose') this.#onChosen(event);
    else if (event.event === 'substitute') this.#substitutes.set(`${event.era} ${event.of}`, event.generation);
    else if (event.event === 'snapshotted')
      this.#snapshotEnds.set(generation, Math.max(event.next, this.#snapshotEnds.get(generation) ?? 0));
    else if (event.event === 'truncate') {
      this.#truncatedBelow.set(generation, event.below);
      // Check that a log truncation loses no chosen entry, unless a membership change is in progress. The new members are checked once the
      // change is complete.
      if (this.members.newest === this.#settled.era) this.#check(`${node} has truncated the log below slot ${event.below}`);
    }
  }

  #onChosen({ ballot, first, entries }: ChooseEvent): void {
    for (const [i, entry] of entries.entries()) {
      this.#chosen.set(first + i, eraOf(ballot));
      if (entry.type !== EntryType.Settled) continue;
      const settled = settledIn(entry);
      if (settled.era <= this.#settled.era) continue;
      this.#settled = settled;
      for (const slot of this.#chosen.keys()) if (slot < settled.floor) this.#chosen.delete(slot);
      this.#check(`era ${settled.era} is settled with floor ${settled.floor}`);
      for (const [slot, era] of this.#chosen)
        if (era < settled.era) this.report(`era ${settled.era} is settled, and slot ${slot} was last chosen in era ${era}`);
    }
  }

  #check(what: string): void {
    const { era, floor } = this.#settled;
    const configuration = this.members.configuration(era);
    if (configuration === undefined) return;
    const nodesOf = (role: string): readonly string[] => membersWithRole(configuration, role).map(({ node }) => node);
    const begin = Math.max(floor, ...nodesOf('acceptor').map((node) => this.#lookUpMember(this.#truncatedBelow, 'acceptor', node)));
    const { learners, needed } = placed({ playing: nodesOf }, this.members.quorums).snapshots;
    const substitutedBelow = (node: string): number =>
      Math.min(floor, this.#snapshotEnds.get(this.#substitutes.get(`${era} ${node}`) ?? '') ?? 0);
    const holders = learners.filter(
      (node) => Math.max(this.#lookUpMember(this.#snapshotEnds, 'learner', node), substitutedBelow(node)) >= begin,
    );
    if (holders.length < needed)
      this.report(
        `${what}, and only ${holders.join(', ') || 'none'} of ${learners.join(', ')} held everything below slot ${begin} in snapshots; ${needed} are required`,
      );
  }

  /**
   * Returns a member's log position from `by`, a map keyed by data directory ID, using the ID listed by the last completed membership
   * change. For a non-voting learner, a replacement machine of the same name also counts, because completing a membership change may need
   * every snapshot. A voter's replacement does not count, because it may be gone when the voter returns.
   */
  #lookUpMember(by: ReadonlyMap<string, number>, role: string, node: string): number {
    const { members } = this;
    const { era } = this.#settled;
    const listed = by.get(members.generationOf(era, role, node) ?? '') ?? 0;
    const onlyLearns = members.generationOf(era, 'acceptor', node) === undefined;
    return onlyLearns ? Math.max(listed, by.get(members.present(node)) ?? 0) : listed;
  }
}
