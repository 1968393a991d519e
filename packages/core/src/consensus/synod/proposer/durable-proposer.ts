import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Role } from '../../../actor/role.js';
import type { ProposerMessage, SynodMessage } from '../messages.js';
import type { SynodOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { BallotAllocator, owningBallots } from './ballot-allocator.js';
import { Proposer } from './proposer.js';

/**
 * Creates the proposer role for a node with durable storage. It takes a ballot only after the acceptors have recorded the id of its data
 * directory, so that data loss is detected, and never reuses a ballot after a restart.
 */
export const enrolledProposer = (
  context: ActorContext,
  effects: Effects<SynodMessage>,
  placement: Placement,
  options: Pick<SynodOptions, 'retry' | 'backoff'>,
): Role<ProposerMessage> =>
  owningBallots<ProposerMessage>(
    new Proposer(
      ...([context, effects, placement, options] as const),
      (ready, members) => new BallotAllocator(context, effects, placement, options.retry, ready, members),
    ),
  );
