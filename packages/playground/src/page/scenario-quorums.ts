import type { QuorumSystem } from '@synod/core';
import type { FixedQuorums } from '@synod/core/internal/simulation';
import type { MembersView } from '../history/membership-view-builder.js';
import type { Scenario } from '../history/scenario.js';
import { describeQuorums, quorumsOf } from '../history/selectable-quorums.js';

export interface ShownQuorum extends Pick<QuorumSystem, 'isPhase1' | 'isPhase2'> {
  readonly told: string;
}

/**
 * Returns a scenario's quorum system for these acceptors. `fixed` is given if the protocol has fixed quorums. Returns undefined if the
 * scenario, which may come from a link, asks for invalid quorums; the worker reports the reason.
 */
export const quorumIn = (scenario: Scenario, acceptors: readonly string[], fixed?: FixedQuorums): ShownQuorum | undefined => {
  if (fixed !== undefined)
    return {
      told: fixed.told,
      isPhase1: ({ size }) => size >= fixed.votes,
      isPhase2: ({ size }, step = 0) => size >= (step < 0 ? fixed.fast : fixed.votes),
    };
  if (scenario.without === 'quorum')
    return { told: 'Without this rule, any single node is a quorum', isPhase1: ({ size }) => size > 0, isPhase2: ({ size }) => size > 0 };
  try {
    const system = quorumsOf(scenario, acceptors);
    return {
      told: describeQuorums(system),
      isPhase1: (nodes) => system.isPhase1(nodes),
      isPhase2: (nodes, step) => system.isPhase2(nodes, step),
    };
  } catch {
    return undefined;
  }
};

/** Describes the current quorums. While the members change, a quorum of the new ones cannot elect a leader on its own. */
export const describeCurrentQuorums = (quorum: ShownQuorum | undefined, members: MembersView | undefined): string | undefined =>
  members?.isSettled === false ? 'the members are changing' : quorum?.told;

/** A function that returns the quorum system that applies to a ballot. Quorums differ between ballots if the cluster's members change. */
export type QuorumAt = (ballot: string) => Pick<QuorumSystem, 'isPhase2'> | undefined;
