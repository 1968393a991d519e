import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import { randomBelow } from '../../../../actor/random.js';
import type { Role } from '../../../../actor/role.js';
import { Kind } from '../../messages/kinds.js';
import { endOfSession, NO_PAGE_OFFSET, type ParkReads, type WatchResponse } from '../../messages/watches.js';
import type { ChangePageChunk, MultiPaxosMessage } from '../../messages.js';
import { withoutDownNodes } from '../../shared/peer-liveness.js';
import type { Placement } from '../../shared/role-placement.js';

/** Connects the watch session of a proposer's client to a replica, and chooses another replica for each new session. */
export class WatchRelay implements Role<ParkReads | WatchResponse | ChangePageChunk> {
  #learner = '';

  /** `feed` receives the pages of the change feed, which have the same kind as the responses of a replica that cannot park reads. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly placement: Pick<Placement, 'learners' | 'leaders'>,
    private readonly feed: Role<ChangePageChunk>,
  ) {}

  [Kind.parkReads]({ session: reader, atLeast: slot, failures, request: watch }: ParkReads): void {
    if (watch.seq === 0) this.#learner = this.#chooseLearner(failures);
    const learner = this.context.address('learner', this.#learner);
    this.effects.send(learner, { kind: Kind.changePageRequest, reader, slot, at: NO_PAGE_OFFSET, watch });
  }

  [Kind.watchResponse](response: WatchResponse): void {
    this.effects.send(this.context.address('client'), response);
  }

  [Kind.changePageChunk](chunk: ChangePageChunk, from: Address): void {
    if (chunk.at === NO_PAGE_OFFSET) this[Kind.watchResponse](endOfSession(chunk.reader, 'unsupported', chunk.end));
    else this.feed[Kind.changePageChunk](chunk, from);
  }

  /**
   * Prefers the local replica, or the one that `readFrom` names. Otherwise clients spread over the replicas that receive the leader's
   * heartbeats, because those notice by themselves when they are cut off.
   */
  #chooseLearner(failures: number): string {
    const { self, readFrom, random } = this.context;
    const { learners, leaders } = this.placement;
    const preferred = learners.includes(self.node) ? self.node : learners.find((node) => node === readFrom);
    const failed = failures > 0 ? this.#learner : undefined;
    if (preferred !== undefined && preferred !== failed && failures <= 1) return preferred;
    const followers = learners.filter((node) => leaders.includes(node));
    const eligible = followers.length === 0 ? learners : learners.filter((node) => node === preferred || followers.includes(node));
    const candidates = withoutDownNodes(this.context, eligible);
    const previous = failed === undefined ? -1 : candidates.indexOf(failed);
    return candidates[previous < 0 ? randomBelow(random, candidates.length) : (previous + 1) % candidates.length] ?? self.node;
  }
}
