import type { TraceEvent } from '../../../actor/effect.js';
import type { Ballot } from '../../../consensus/ballot.js';
import { configPhaseOf, eraOfPhase, jointPhaseOf, stablePhaseOf } from '../../../consensus/membership/config-phase.js';
import { type Invariant, type Observer, overrideObserver } from '../../../consensus/observer.js';
import type { Quorums } from '../../../consensus/quorum.js';
import { quorumsOf } from '../../../consensus/quorums/part.js';
import type { ApplyEvent, ProposeEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';
import type { Topology } from '../../../wiring/topology.js';
import { MembersInLog } from './changing-members.js';
import type { Owners } from './owners.js';

/** Describes a group that inherits its membership from a log on the same nodes. */
export interface DependentGroupOptions {
  /** The initial topology of the cluster. */
  readonly topology: Pick<Topology, 'nodes' | 'roles'>;
  /** The group's quorums. Default: `majority`. */
  readonly quorums?: Quorums;
  /** The names of the dependent group and of the log that it follows. */
  readonly group: string;
  readonly log: string;
}

/** An observer that is notified when a term starts. */
export interface TermObserver extends Observer {
  begun(term: number): void;
}

const groupOf = (event: TraceEvent): unknown => event.group;

/** Wraps an observer so that it sees only the events of one group. */
const inGroup = (group: string, observer: Observer): Observer =>
  overrideObserver(observer, {
    received: (envelope) => {
      if (envelope.to.group === group) observer.received?.(envelope);
    },
    recovered: (actor, recovered, generation) => {
      if (actor.group === group) observer.recovered?.(actor, recovered, generation);
    },
    traced: (node, event) => {
      if (groupOf(event) === group) observer.traced?.(node, event);
    },
  });

/** Restricts an invariant to one of several groups. */
export const restrictToGroup = (group: string, invariant: Invariant): Invariant => ({
  ...invariant,
  watch: (report, clocksOf) => inGroup(group, invariant.watch(report, clocksOf)),
});

/** Builds the observer of a group that follows a log. The log determines the members, and which terms have started. */
export const dependentGroupObserver = (
  { group, log, topology, quorums }: DependentGroupOptions,
  make: (members: MembersInLog, owners: Owners) => TermObserver,
): Observer => {
  const members = new MembersInLog({ topology, quorums: (acceptors) => quorumsOf(acceptors, quorums) });
  const observer = make(members, new OwnersByTerm(members));
  const own = inGroup(group, observer);
  const { traces = [] } = observer;
  let last = 0;
  const begin = (term: number): void => {
    if (term > last) observer.begun((last = term));
  };
  return overrideObserver(own, {
    traces: [...new Set([...traces, 'apply', 'propose'])],
    recovered: (actor, recovered, generation) => {
      if (generation !== undefined) members.booted(actor.node, generation);
      own.recovered?.(actor, recovered, generation);
    },
    traced: (node, event) => {
      if (traces.includes(event.event)) own.traced?.(node, event);
      if (groupOf(event) !== log) return;
      if (event.event === 'apply') {
        members.applied(event as ApplyEvent);
        if (members.newest > 0) begin(jointPhaseOf(members.newest));
      } else if (event.event === 'propose') {
        // An era is already settled when the entry is proposed, so any node that learns of the proposal may act on it.
        for (const entry of (event as ProposeEvent).entries)
          if (entry.type === EntryType.Settled) begin(stablePhaseOf(settledIn(entry).era));
      }
    },
  });
};

/** `Owners` for a group that follows a log, whose ballots belong to terms rather than eras. */
class OwnersByTerm implements Owners {
  constructor(private readonly members: MembersInLog) {}

  present(node: string): string {
    return this.members.present(node);
  }

  author(node: string, told: Parameters<Owners['author']>[1]): string {
    return told.by === undefined ? this.listed(node, told.ballot) : this.members.author(node, told);
  }

  listed(node: string, { round }: Ballot): string {
    return this.members.dataOf(eraOfPhase(configPhaseOf(round)), 'acceptor', node) ?? this.present(node);
  }
}
