import type { Ballot } from '../../../consensus/ballot.js';
import { configPhaseOf, eraOfPhase, jointPhaseOf, stablePhaseOf } from '../../../consensus/membership/reconfiguration-phase-numbering.js';
import type { Quorums } from '../../../consensus/quorum.js';
import { quorumsOf } from '../../../consensus/quorums/quorum-module.js';
import { type Invariant, type Observer, overrideObserver } from '../../../consensus/simulation-observer-types.js';
import type { ApplyEvent, ProposeEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';
import type { Topology } from '../../../wiring/topology.js';
import type { Owners } from './acceptor-identity.js';
import { MembershipTracker } from './membership-tracker.js';

/** Describes, for checkers, a group whose membership is decided by the replicated log of another group on the same nodes. */
export interface DependentGroupOptions {
  /** The initial topology of the cluster. */
  readonly topology: Pick<Topology, 'nodes' | 'roles'>;
  /** The group's quorums. Default: `majority`. */
  readonly quorums?: Quorums;
  /** `group` is the name of the group to check, and `log` the name of the group whose replicated log decides its membership. */
  readonly group: string;
  readonly log: string;
}

/**
 * An observer of a group whose membership another group's log decides. It is notified when each phase of a membership change starts. Such a
 * phase is called a term, but is unrelated to Raft's terms.
 */
export interface TermObserver extends Observer {
  onTermStart(term: number): void;
}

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
      if (event.group === group) observer.traced?.(node, event);
    },
  });

/** Returns a version of `invariant` that sees only the events of the group named `group`, for nodes that run several groups. */
export const restrictToGroup = (group: string, invariant: Invariant): Invariant => ({
  ...invariant,
  watch: (report, clocksOf) => inGroup(group, invariant.watch(report, clocksOf)),
});

/**
 * Builds the observer of a group that takes its membership from another group's log. That log determines the members, and which terms
 * (phases of a membership change) have started.
 */
export const dependentGroupObserver = (
  { group, log, topology, quorums }: DependentGroupOptions,
  make: (members: MembershipTracker, owners: Owners) => TermObserver,
): Observer => {
  const members = new MembershipTracker({ topology, quorums: (acceptors) => quorumsOf(acceptors, quorums) });
  const observer = make(members, new AcceptorIdentitiesByTerm(members));
  const own = inGroup(group, observer);
  const { traces = [] } = observer;
  let last = 0;
  const begin = (term: number): void => {
    if (term > last) observer.onTermStart((last = term));
  };
  return overrideObserver(own, {
    traces: [...new Set([...traces, 'apply', 'propose'])],
    recovered: (actor, recovered, generation) => {
      if (generation !== undefined) members.booted(actor.node, generation);
      own.recovered?.(actor, recovered, generation);
    },
    traced: (node, event) => {
      if (traces.includes(event.event)) own.traced?.(node, event);
      if (event.group !== log) return;
      if (event.event === 'apply') {
        members.applied(event as ApplyEvent);
        if (members.newest > 0) begin(jointPhaseOf(members.newest));
      } else if (event.event === 'propose') {
        // A membership change is already complete when its `Settled` entry is proposed, so any node that learns of the proposal may switch
        // to the new members alone.
        for (const entry of (event as ProposeEvent).entries)
          if (entry.type === EntryType.Settled) begin(stablePhaseOf(settledIn(entry).era));
      }
    },
  });
};

/**
 * Identifies the acceptors of a group whose membership another group's log decides. A ballot encodes a phase of a membership change (a
 * term), which determines the members at that ballot.
 */
class AcceptorIdentitiesByTerm implements Owners {
  constructor(private readonly members: MembershipTracker) {}

  present(node: string): string {
    return this.members.present(node);
  }

  author(node: string, reply: Parameters<Owners['author']>[1]): string {
    return reply.by === undefined ? this.listed(node, reply.ballot) : this.members.author(node, reply);
  }

  listed(node: string, { round }: Ballot): string {
    return this.members.generationOf(eraOfPhase(configPhaseOf(round)), 'acceptor', node) ?? this.present(node);
  }
}
