import type { Address } from '../../../actor/address.js';
import { Kind } from '../messages/kinds.js';
import type { CatchUpRequest, CatchUpResponse } from '../messages.js';
import type { CatchUpClient } from './catch-up/catch-up-client.js';
import type { ExecutionBatcher } from './execution-batcher.js';
import type { HealthContext } from './health/health-context.js';
import type { ReplicaRetentionPolicy } from './replica-retention-policy.js';

interface CommitIndexProbeParts {
  readonly retention: Pick<ReplicaRetentionPolicy, 'hasDecidedLocally' | 'isDormant'>;
  readonly catchUp: Pick<CatchUpClient, 'commit' | 'learnCommit' | 'requestSoon'>;
  readonly batcher: Pick<ExecutionBatcher, 'flush'>;
}

/**
 * Asks the peers for their commit index when a learner starts, and reports the learner as catching up until it has reached the answers.
 * No other message proves that much, because a transport may have kept it since the outage. (`RULES.md` §4.2)
 */
export class CommitIndexProbe {
  #nonce: number | undefined;
  /** The highest commit index that a peer has answered with. */
  #target: number | undefined;
  #isTimerRunning = false;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: CommitIndexProbeParts,
  ) {}

  /** Human-readable reason why the learner may still be behind; undefined once it is not. */
  get status(): string | undefined {
    const { replica } = this.healthContext;
    const { retention } = this.parts;
    if (this.#isTimerRunning && this.#needsAnswer) return 'it has started, and no other node has reported the end of the log yet';
    const behind = (this.#target ?? 0) - replica.next;
    return behind > 0 && !retention.isDormant
      ? `it must still execute at least ${behind} ${behind === 1 ? 'slot' : 'slots'} of the log`
      : undefined;
  }

  /** Called when the learner starts or stops being dormant. The timer runs even without peers, since the local log may still name some. */
  start(): void {
    this.#isTimerRunning = true;
    this.healthContext.effects.startTimer('commitIndexProbe', this.healthContext.retryMs, { kind: Kind.commitIndexProbeTimer });
    if (this.#needsAnswer) for (const peer of this.#peers) this.#ask(peer);
  }

  onCommitIndexProbeTimer(): void {
    this.#isTimerRunning = false;
    if (this.#needsAnswer) this.start();
  }

  /** Answers the request if it is a peer's probe, and returns true in that case. */
  onCatchUpRequest({ next, nonce }: CatchUpRequest, peer: Address): boolean {
    if (nonce === undefined) return false;
    const { effects, replica } = this.healthContext;
    const { catchUp } = this.parts;
    effects.send(peer, { kind: Kind.catchUpResponse, first: next, entries: [], commit: Math.max(catchUp.commit, replica.next), nonce });
    // The peer has just started, so it has missed this learner's own probe.
    if (this.#isTimerRunning && this.#needsAnswer) this.#ask(peer);
    return true;
  }

  /** Returns true if the response answers a probe, even one of an earlier incarnation. */
  onCatchUpResponse({ commit, nonce }: CatchUpResponse, peer: Address): boolean {
    if (nonce === undefined) return false;
    if (nonce === this.#nonce) this.#onAnswer(commit, peer);
    return true;
  }

  #onAnswer(commit: number, { role }: Address): void {
    this.#target = Math.max(this.#target ?? 0, commit);
    // If only a witness is up, this node may have to lead. Its phase 1 then fetches the same entries.
    if (role !== 'learner') return;
    const { batcher, catchUp } = this.parts;
    batcher.flush();
    catchUp.learnCommit(commit);
    catchUp.requestSoon();
  }

  #ask(peer: Address): void {
    const { context, effects, replica } = this.healthContext;
    this.#nonce ??= context.random.uint32();
    effects.send(peer, { kind: Kind.catchUpRequest, next: replica.next, nonce: this.#nonce });
  }

  /** The only replica of a group needs no answer, and neither does one whose own node has decided entries as leader. */
  get #needsAnswer(): boolean {
    const { retention } = this.parts;
    return (
      this.#target === undefined &&
      !retention.hasDecidedLocally &&
      !retention.isDormant &&
      this.#peers.some(({ role }) => role === 'learner')
    );
  }

  /** The other learners, and the acceptors of the nodes without one. */
  get #peers(): readonly Address[] {
    const { context, membershipView } = this.healthContext;
    const { learners, acceptors } = membershipView.catchUpSources;
    const others = [...new Set([...learners, ...acceptors])].filter((node) => node !== context.self.node);
    return others.map((node) => context.address(learners.includes(node) ? 'learner' : 'acceptor', node));
  }
}
