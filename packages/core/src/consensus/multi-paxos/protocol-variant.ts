import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import { extended, type Role } from '../../actor/role-to-actor.js';
import type { MessageCodec } from '../../encoding/message-codec.js';
import { admitted } from '../enrolment/voter-admission.js';
import { RULES } from '../quorums/built-in-rules.js';
import { quorumsOf } from '../quorums/quorum-module.js';
import { Acceptor } from './acceptor/acceptor.js';
import { VotingState } from './acceptor/voting-state.js';
import { LeaderFacade } from './compat/leader-facade.js';
import { LearnerFacade } from './compat/learner-facade.js';
import type { LeaderStrategies } from './leader/strategies.js';
import type { LogProtocol } from './log-protocol-interface.js';
import { type AcceptorMessage, acceptorWire, leaderWire, learnerWire, proposerWire } from './messages.js';
import { Proposer } from './proposer/proposer.js';

/**
 * Factory for a role extension, which handles additional messages. The extension may call the role's methods, as if their messages had
 * arrived.
 */
export type RoleExtension<Classic> = (role: Classic, context: ActorContext, effects: Effects) => Role<never>;

/**
 * A log replication protocol, defined by its differences from Multi-Paxos. Omitted roles default to those of Multi-Paxos, and its messages
 * are added to the Multi-Paxos messages.
 */
export interface LogVariant extends Partial<Omit<LogProtocol, 'name' | 'wire'>> {
  /** The protocol's name and version. Nodes with different names cannot communicate. */
  readonly name: string;
  /** Codecs, by role, for the additional messages from other nodes. */
  readonly wire?: Partial<Readonly<Record<keyof LogProtocol['wire'], Readonly<Record<string, MessageCodec>>>>>;
  /** The leaders' phase-2 strategy. Ignored if the variant has its own `leader`. */
  readonly phase2?: LeaderStrategies['phase2'];
  /** Handlers, by role, for the additional messages. Ignored for roles that the variant replaces. */
  readonly besides?: {
    readonly proposer?: RoleExtension<Proposer>;
    readonly leader?: RoleExtension<LeaderFacade>;
    readonly acceptor?: RoleExtension<Acceptor>;
    readonly learner?: RoleExtension<LearnerFacade>;
  };
}

/** Completes a `LogVariant` into a `LogProtocol` by filling in the Multi-Paxos defaults. */
export const completeVariant = ({ wire = {}, phase2, besides = {}, ...overrides }: LogVariant): LogProtocol => ({
  proposer: (context, effects, placement, options, join) =>
    withExtension(new Proposer(context, effects, placement, options, join), besides.proposer, context, effects),
  leader: (context, effects, placement, options, strategies) =>
    withExtension(
      new LeaderFacade(context, effects, placement, options, { ...(phase2 && { phase2 }), ...strategies }),
      besides.leader,
      context,
      effects,
    ),
  acceptor: (context, effects, placement, options) => {
    const acceptor = new Acceptor(context, effects, placement, new VotingState(context, effects, placement, options));
    const role = admitted<AcceptorMessage>(acceptor);
    return besides.acceptor === undefined ? role : extended(role, besides.acceptor(acceptor, context, effects));
  },
  learner: (context, effects, placement, options, replica) =>
    withExtension(new LearnerFacade(context, effects, placement, options, replica), besides.learner, context, effects),
  quorumsOf,
  rules: RULES,
  changesMembers: true,
  ...overrides,
  wire: {
    proposer: { ...proposerWire, ...wire.proposer },
    leader: { ...leaderWire, ...wire.leader },
    acceptor: { ...acceptorWire, ...wire.acceptor },
    learner: { ...learnerWire, ...wire.learner },
  },
});

const withExtension = <Classic extends object>(
  role: Classic,
  extension: RoleExtension<Classic> | undefined,
  context: ActorContext,
  effects: Effects,
): Role<never> => (extension === undefined ? (role as Role<never>) : extended(role as Role<never>, extension(role, context, effects)));
