import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { randomBelow } from '../../../actor/random.js';
import { ballotNamed } from '../../ballot.js';
import { Kind } from '../messages/kinds.js';
import type { ChangeMembers, LeaderTimeInOffice, MultiPaxosMessage, ReadIndexRequest, Request, SwitchFormat } from '../messages.js';
import type { MembershipView } from '../shared/membership-view.js';
import { withoutDownNodes } from '../shared/peer-liveness.js';
import { ReadQueue, RequestQueue } from './phase-2/backlog.js';

/** Max number of times that a message is forwarded, so that two nodes which each consider the other the leader cannot bounce it forever. */
const MAX_HOPS = 2;
const MAX_HELD_READS = 4096;

/** Receives proposers' command batches and reads: either the active leader, or the forwarder that passes them on to it. */
export interface RequestHandler {
  onRequest(request: Request): void;
  onReadIndexRequest(read: ReadIndexRequest): void;
}

/**
 * Forwards the requests that reach a non-leader to the leader, and redirects the proposer to it. While no leader is known, the requests are
 * queued here.
 */
export class RequestForwarder implements RequestHandler {
  readonly #requests = new RequestQueue();
  readonly #reads = new ReadQueue(MAX_HELD_READS);

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    /** Provides the leader's node, if it has made contact recently (`freshLeader`), and its ballot and time in office (`leaderClock`). */
    private readonly state: {
      readonly freshLeader: string | undefined;
      readonly leaderClock: Omit<LeaderTimeInOffice, 'kind'> | undefined;
      readonly follower?: { expectHeartbeat(): void } | undefined;
    },
    private readonly membershipView: MembershipView,
  ) {}

  get waiting(): number {
    return this.#requests.size;
  }

  onRequest(request: Request): void {
    if (!this.tryForward(request)) this.#requests.add(request);
  }

  onReadIndexRequest(read: ReadIndexRequest): void {
    if (!this.tryForward(read)) this.#reads.add(read);
  }

  /** Drains the queues once there is a leader. Passes the requests to `requestHandler`, this node's active leader, or else forwards them. */
  drainToLeader(requestHandler: RequestHandler = this): void {
    const held = this.#requests.takeAll();
    for (const request of requestHandler === this ? this.#worthForwarding(held) : held) requestHandler.onRequest(request);
    for (const read of this.#reads.takeAll()) requestHandler.onReadIndexRequest(read);
  }

  /**
   * The leader refuses a request that names another node's ballot, and its proposer then resends all such requests. One per proposer is
   * enough for that. The others would only delay this node's votes on the link, possibly until the leader steps down.
   */
  #worthForwarding(requests: readonly Request[]): readonly Request[] {
    const leader = this.state.freshLeader;
    const refusedOrigins = new Set<string>();
    return requests.filter(({ origin, ballot }) => {
      if (leader === undefined || ballot === undefined || ballotNamed(ballot).node === leader) return true;
      if (refusedOrigins.has(origin)) return false;
      refusedOrigins.add(origin);
      return true;
    });
  }

  /** If this node may not lead, returns a random node that may, and sends the membership to the requesting proposer. */
  #fallbackLeader(origin: string): string | undefined {
    const { mayLead: leaders, membership } = this.membershipView;
    if (leaders.includes(this.context.self.node)) return undefined;
    this.effects.send(this.context.address('proposer', origin), { kind: Kind.membershipUpdate, membership });
    const candidates = withoutDownNodes(this.context, leaders);
    return candidates[randomBelow(this.context.random, candidates.length)];
  }

  /** Forwards the message. Returns false if no leader is known. */
  tryForward(message: Request | ReadIndexRequest | SwitchFormat | ChangeMembers): boolean {
    const knownLeader = this.state.freshLeader;
    const leader = knownLeader ?? this.#fallbackLeader(message.origin);
    if (leader === undefined) return false;
    this.context.watchNodes?.();
    this.state.follower?.expectHeartbeat();
    if (message.hops < MAX_HOPS) {
      this.effects.send(this.context.address('leader', leader), { ...message, hops: message.hops + 1 });
      if (knownLeader !== undefined && message.kind === Kind.request) this.#sendLeaderClock(message);
      // Redirect only to a known leader. A merely eligible node might redirect back, and the proposer would alternate between the two
      // without a pause.
      if (knownLeader !== undefined)
        this.effects.send(this.context.address('proposer', message.origin), { kind: Kind.leaderRedirect, node: knownLeader });
    }
    return true;
  }

  /**
   * Sends the leader's ballot and clock to a proposer that the leader may be unable to reach. The proposer's estimate of that clock falls
   * behind without reports, until the leader refuses its requests as expired.
   */
  #sendLeaderClock({ origin }: Request): void {
    const { leaderClock } = this.state;
    if (leaderClock !== undefined)
      this.effects.send(this.context.address('proposer', origin), { kind: Kind.leaderTimeInOffice, ...leaderClock });
  }
}
