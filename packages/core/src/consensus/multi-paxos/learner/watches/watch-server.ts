import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import { exposeGauges } from '../../../../actor/expose-computed-gauges.js';
import type { Role } from '../../../../actor/role.js';
import type { LearnerGauges } from '../../../../status/log-gauges.js';
import { Kind } from '../../messages/kinds.js';
import type { WatchSliceTimer, WatchTickTimer } from '../../messages/watches.js';
import type { ChangePageRequest, MultiPaxosMessage } from '../../messages.js';
import { ReplicaProbes } from '../../shared/replica-probes.js';
import { type WatchedReplica, WatchSessions } from './watch-sessions.js';

/** The learner's handlers for watches. It creates their state at the first request, so that a group without watches has none. */
export class WatchServer implements Role<ChangePageRequest | WatchTickTimer | WatchSliceTimer> {
  #sessions: WatchSessions | undefined;

  /** `feed` serves the change feed. It also answers for a learner that cannot park reads. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: WatchedReplica,
    private readonly feed: Role<ChangePageRequest>,
  ) {}

  [Kind.changePageRequest](request: ChangePageRequest, sender: Address): void {
    if (request.watch !== undefined) this.#sessions ??= this.#createSessions();
    if (request.watch === undefined || this.#sessions === undefined) this.feed[Kind.changePageRequest](request, sender);
    else this.#sessions.onRequest(request, request.watch, sender);
  }

  [Kind.watchTickTimer](): void {
    this.#sessions?.onTickTimer();
  }

  [Kind.watchSliceTimer]({ lane }: WatchSliceTimer): void {
    this.#sessions?.onSliceTimer(lane);
  }

  #createSessions(): WatchSessions | undefined {
    const { context } = this;
    const probes = context.shared?.(ReplicaProbes);
    const readable = probes?.readable.get(context.self);
    if (readable === undefined) return undefined;
    const sessions = new WatchSessions(context, this.effects, this.replica, readable, probes?.leaderContact.get(context.address('leader')));
    exposeGauges<Pick<LearnerGauges, 'synod:watches'>>(context.gauges, { 'synod:watches': () => sessions.status });
    return sessions;
  }
}
