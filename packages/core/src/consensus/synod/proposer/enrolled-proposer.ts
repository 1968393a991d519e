import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Role } from '../../../actor/react.js';
import type { ProposerMessage, SynodMessage } from '../messages.js';
import type { SynodOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { OwnBallots, owningBallots } from './own-ballots.js';
import { Proposer } from './proposer.js';

/**
 * Creates the proposer role for a deployment. It takes a ballot only after the acceptors have its data directory on record, and never
 * reuses a ballot across incarnations.
 */
export const enrolledProposer = (
  context: ActorContext,
  effects: Effects<SynodMessage>,
  placement: Placement,
  options: Pick<SynodOptions, 'retry' | 'backOff'>,
): Role<ProposerMessage> =>
  owningBallots<ProposerMessage>(
    new Proposer(
      ...([context, effects, placement, options] as const),
      (ready, members) => new OwnBallots(context, effects, placement, options.retry, ready, members),
    ),
  );
