import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage, RelayLeadershipRequest, RelayTimeoutNow } from '../messages.js';

/** Forwards the messages of a leadership transfer between two nodes that reach each other only through this acceptor's node. */
export class LeadershipRelay {
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
  ) {}

  [Kind.relayLeadershipRequest]({ to, readyMs, isCutOff }: RelayLeadershipRequest, { node }: Address): void {
    this.effects.send(this.context.address('leader', to), { kind: Kind.leadershipRequest, node, readyMs, isCutOff });
  }

  [Kind.relayTimeoutNow]({ to, ballot }: RelayTimeoutNow): void {
    this.effects.send(this.context.address('leader', to), { kind: Kind.timeoutNow, ballot });
  }
}
