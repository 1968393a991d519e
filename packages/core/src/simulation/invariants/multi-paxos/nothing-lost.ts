import type { TraceEvent } from '../../../actor/effect.js';
import { eraOf } from '../../../consensus/ballot.js';
import { membersWithRole } from '../../../consensus/membership/configuration.js';
import { placed } from '../../../consensus/multi-paxos/placement.js';
import type { Invariant, Observer, Report } from '../../../consensus/observer.js';
import type { ChooseEvent, ConsensusEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';
import { type ChangingMembers, following, MembersInLog } from '../ballots/changing-members.js';

/**
 * NothingLost (`RULES.md` §4.5, E2 and E3): once an era is settled, every phase-1 quorum of its acceptors finds every chosen entry, except
 * entries that the required number of the era's members hold in durable snapshots. The previous members may be gone by then, with all their
 * data. Each quorum finds the entries chosen in the era itself, from the highest truncation point of its acceptors on.
 */
export const nothingLost = (changes: ChangingMembers): Invariant => ({
  name: 'NothingLost',
  recalls: ['acceptor', 'learner'],
  watch: (report) => {
    const members = new MembersInLog(changes);
    return following(members, new NothingLost(members, report));
  },
});

class NothingLost implements Observer {
  readonly traces = ['choose', 'truncate', 'snapshotted'];
  /** By generation, the slot below which everything was in a durable snapshot. */
  readonly #held = new Map<string, number>();
  /** By generation, the acceptor's truncation point. */
  readonly #forgotten = new Map<string, number>();
  /** For each slot from the floor on, the last era in which it was chosen. */
  readonly #chosen = new Map<number, number>();
  #settled = { era: 0, floor: 0 };

  constructor(
    private readonly members: MembersInLog,
    private readonly report: Report,
  ) {}

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    const data = this.members.present(node);
    if (event.event === 'choose') this.#choose(event);
    else if (event.event === 'snapshotted') this.#held.set(data, Math.max(event.next, this.#held.get(data) ?? 0));
    else if (event.event === 'truncate') {
      this.#forgotten.set(data, event.below);
      // During a reconfiguration, the next era is checked only once it is settled.
      if (this.members.newest === this.#settled.era) this.#check(`${node} has truncated the log below slot ${event.below}`);
    }
  }

  #choose({ ballot, first, entries }: ChooseEvent): void {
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
    const begin = Math.max(floor, ...nodesOf('acceptor').map((node) => this.#most(this.#forgotten, 'acceptor', node)));
    const { learners, needed } = placed({ playing: nodesOf }, this.members.quorums).snapshots;
    const holders = learners.filter((node) => this.#most(this.#held, 'learner', node) >= begin);
    if (holders.length < needed)
      this.report(
        `${what}, and only ${holders.join(', ') || 'none'} of ${learners.join(', ')} held everything below slot ${begin} in snapshots; ${needed} are required`,
      );
  }

  /**
   * Looks up a member in `by`, under the generation that the era lists. A new machine may stand in for a non-voting learner, because every
   * snapshot may be needed to complete a change. It may not stand in for a voter, because it may be gone when the voter is back.
   */
  #most(by: ReadonlyMap<string, number>, role: string, node: string): number {
    const { members } = this;
    const { era } = this.#settled;
    const listed = by.get(members.dataOf(era, role, node) ?? '') ?? 0;
    const onlyLearns = members.dataOf(era, 'acceptor', node) === undefined;
    return onlyLearns ? Math.max(listed, by.get(members.present(node)) ?? 0) : listed;
  }
}
