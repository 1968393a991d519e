import type { ActorContext, Effects, Entry, Step } from '@synod/core/consensus';
import { type LeaderWays, type Phase2, type Phase2Context, type Roster, way } from '@synod/core/multi-paxos';
import type { VotesFor } from '../pick.js';
import type { FastAccepted, FastPaxosMessage } from './messages.js';
import type { FastOptions } from './options.js';

/** A slot in which no entry can be chosen at a fast step any more, since acceptors have voted for different ones. */
export interface Collision {
  readonly slot: number;
  /** Where it goes on: at a step below 0 acceptors vote by themselves, each for what its own rule says. Then the coordinator proposes. */
  readonly at: Step;
  /** What was voted for, as far as this node knows; that with the most votes first, and among equals that of the acceptor with the lowest name. */
  readonly votes: readonly VotesFor<Entry>[];
}

/**
 * Returns the element of `votes` (or a shallow copy of it) that wins the slot. The other entries get later slots. `undefined` leaves the slot to
 * the next ballot, which is slower. So does any other result, with a warning in the log.
 *
 * Safety does not depend on it: it is asked only if any of them may be chosen. But acceptors that come to different answers collide again. It is
 * called often and must be synchronous. If it throws, the node fails.
 */
export type RecoveryRule = (collision: Collision) => VotesFor<Entry> | undefined;

/**
 * Decides when proposers may go to the acceptors directly. A node has one for all ballots of its coordinator. Safety does not depend on it.
 */
export interface FastMode {
  /**
   * Why the coordinator should propose alone now, in words for traces; undefined if it need not. It is asked with each heartbeat and after each
   * decision. If there is a reason while a ballot is open, the coordinator takes another ballot.
   */
  reasonToClose(now: number): string | undefined;
  /** A slot of an open ballot was decided. */
  decided(how: 'fast' | 'after a collision'): void;
  /** An open ballot was closed, for this reason or another, such as that no fast quorum answers. */
  closed(now: number): void;
}

/** Phase 2 of a leader that proposes beside others. */
export interface Coordinator extends Phase2 {
  /** A proposer has proposed these entries in consecutive slots. */
  proposed(first: number, entries: readonly Entry[]): void;
  /** An acceptor has voted at a fast step. */
  voted(node: string, vote: FastAccepted): void;
  /** Something came from the proposer of `node`, which may be outside the topology. */
  guest(node: string): void;
}

/** What a coordinator needs. */
export interface CoordinatorContext extends Phase2Context {
  readonly effects: Effects<FastPaxosMessage>;
  readonly roster: Pick<Roster, 'membership'>;
  readonly fast: FastOptions;
  readonly fastMode: FastMode;
  readonly recovery: RecoveryRule;
}

/** The parts of Fast Paxos that a group can replace, besides those of the election. */
export interface FastWays extends LeaderWays {
  /** By default `FastPhase2`. */
  readonly coordinator?: (term: CoordinatorContext) => Coordinator;
  /** By default `mostVotes`. */
  readonly recovery?: RecoveryRule;
  /** By default `CollisionRate`. */
  readonly fastMode?: (options: FastOptions) => FastMode;
}

/**
 * The coordinators of a group, as a part of it. To ensure correctness, one proposes one entry in a slot at the classic step of its ballot. If the
 * slot is open to proposers, it waits for the votes of a phase-1 quorum at the last fast step, and proposes what a fast quorum may have chosen
 * there, if anything. It reports as chosen, in order, what a quorum has voted for at one step.
 */
export const coordinator = way<NonNullable<FastWays['coordinator']>>('coordinator');

/** How a group goes on after collisions, as a part of it. How many steps acceptors have for it is the option `fast.steps`. */
export const recovery = way<RecoveryRule>('recovery');

/** When a group is fast, as a part of it. */
export const fastMode = way<NonNullable<FastWays['fastMode']>>('fastMode');

/** The value with the most votes. */
export const mostVotes: RecoveryRule = ({ votes: [most] }) => most;

/** The actors that have already warned about an invalid result of their rule. */
const warned = new WeakSet<ActorContext>();

/** The entry that wins the slot. It is always one of the candidates, whatever the rule returns. */
export const recovered = (rule: RecoveryRule, collision: Collision, context: ActorContext): Entry | undefined => {
  const chosen = rule(collision);
  const winner = collision.votes.find(({ value }) => value === chosen?.value);
  if (winner === undefined && chosen !== undefined && !warned.has(context)) {
    warned.add(context);
    context.logger.warn(
      `the recovery rule of group ${context.self.group} returned a value that is not one of the votes of slot ${collision.slot}, so the collision waits for the next ballot; return an element of "votes", or undefined`,
    );
  }
  return winner?.value;
};
