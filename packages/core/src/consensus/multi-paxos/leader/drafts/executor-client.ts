import { ballotName } from '../../../ballot.js';
import type { DraftRequest, DraftResponse } from '../../messages/drafts.js';
import { Kind } from '../../messages/kinds.js';
import { LinkDelays } from '../../shared/link-delays.js';
import type { Phase2Context } from '../phase-2/phase-2-context.js';
import type { Phase2 } from '../phase-2/proposals.js';
import type { ExecutorSelector } from './executor-selector.js';

/** Time in ms for which a step waits after its announcement, so that the transport sends that first. */
const ANNOUNCEMENT_DELAY_MS = 2;

/** The work that a request asks for. */
export interface DraftWork extends Pick<DraftRequest, 'version' | 'batches' | 'continues'> {
  /** True if a batch is known to be resent, perhaps because it has blocked another leader. */
  readonly mayBeSlow?: boolean;
}

interface SentRequest {
  readonly request: DraftRequest;
  readonly node: string;
  readonly expectedMs: number;
  sentAt: number;
  /** When the executor could have started. */
  startedAt: number;
}

/** An active leader's requests to its executor. It resends them, and replaces an executor that declines or is slow. (`RULES.md` §4.14) */
export class ExecutorClient {
  #sent: SentRequest | undefined;
  #lastId = 0;
  /** The executor of the last request. */
  #node: string | undefined;
  /** The executors that have declined since the last draft. */
  readonly #declined = new Set<string>();
  /** True if one of them has run the first batch. */
  #hasFailed = false;
  #hasTimedOut = false;
  readonly #ballot: string;
  /** The key of this leader's announcement among the node's `LinkDelays`. */
  readonly #delayKey: string;
  #announcedAt: number | undefined;

  constructor(
    private readonly leader: Phase2Context,
    private readonly phase2: Pick<Phase2, 'next' | 'commit'>,
    private readonly selector: ExecutorSelector,
    private readonly sendHeartbeats: () => void,
  ) {
    this.#ballot = ballotName(leader.ballot);
    this.#delayKey = `${leader.context.self.group} drafts`;
  }

  get isWaiting(): boolean {
    return this.#sent !== undefined;
  }

  /** Sends a request, unless it must wait for an executor or an announcement. A flush or a heartbeat then follows. */
  request({ version, batches, continues, mayBeSlow = false }: DraftWork, first = this.phase2.next): void {
    const { leader, selector } = this;
    const { context, placement } = leader;
    const now = context.now();
    const expectedMs = version > 0 ? selector.migrationMs : selector.expectedMs(now);
    const isPull = version === 0 && batches.length === 0;
    const node = isPull ? this.#node : selector.select(placement, this.#declined, expectedMs);
    if (node === undefined) return;
    const mayBlock = node === context.self.node && (expectedMs > 0 || version > 0 || mayBeSlow);
    if (mayBlock && !isPull && !this.#announcePause(now)) return;
    const request: DraftRequest = {
      kind: Kind.draftRequest,
      ballot: this.#ballot,
      id: ++this.#lastId,
      first,
      time: leader.stamp(),
      continues: continues && node === this.#node,
      isLastResort: this.#hasFailed && selector.candidates(placement, this.#declined).length === 1,
      version,
      batches: this.#hasTimedOut ? batches.map((batch) => ({ ...batch, isResent: true })) : batches,
    };
    this.#node = node;
    this.#sent = { request, node, expectedMs, sentAt: now, startedAt: now };
    leader.effects.send(context.address('learner', node), request);
  }

  /** Extends the followers' election timeout, because the next step may block this node. Returns false until that message has left. */
  #announcePause(now: number): boolean {
    const { context, effects, options } = this.leader;
    context.shared?.(LinkDelays).setOutgoing(this.#delayKey, Math.ceil(options.election.max), now);
    if (this.#announcedAt === undefined) this.sendHeartbeats();
    this.#announcedAt ??= now;
    if (now > this.#announcedAt + ANNOUNCEMENT_DELAY_MS / 2) return true;
    effects.startTimer('announcedPause', ANNOUNCEMENT_DELAY_MS, { kind: Kind.flushProposals });
    return false;
  }

  /** Returns false if the response is obsolete. */
  onResponse({ ballot, id, status }: DraftResponse, node: string): boolean {
    const sent = this.#sent;
    if (sent?.request.id !== id || ballot !== this.#ballot || node !== sent.node) return false;
    this.#sent = undefined;
    if (status === 'failed' || status === 'unavailable') {
      this.#hasFailed ||= status === 'failed';
      // The last executor that is left runs a failed batch again, as the last resort.
      const isLast = this.selector.candidates(this.leader.placement, this.#declined).length <= 1;
      if (status === 'unavailable' || !isLast || sent.request.isLastResort) this.#declined.add(node);
    } else {
      this.#hasFailed = this.#hasTimedOut = false;
      if (this.#declined.size > 0) this.#declined.clear();
      this.selector.onDrafted();
    }
    return true;
  }

  /** Returns true if the request was abandoned. */
  onHeartbeat(now: number): boolean {
    const { context, effects, options, placement } = this.leader;
    const sent = this.#sent;
    if (sent === undefined) {
      if (this.selector.candidates(placement, this.#declined).length === 0) this.#declined.clear();
      this.end();
      return false;
    }
    if (!sent.request.continues && this.phase2.commit < sent.request.first) sent.startedAt = now;
    if (now >= sent.startedAt + this.selector.timeoutMs(sent.expectedMs)) {
      this.selector.onTimeout(sent.node);
      this.#sent = undefined;
      return (this.#hasTimedOut = true);
    }
    if (sent.node === context.self.node || now < sent.sentAt + options.retry / 2) return false;
    sent.sentAt = now;
    effects.send(context.address('learner', sent.node), sent.request);
    return false;
  }

  /** Withdraws the announcement of a pause. The next heartbeat carries that. */
  end(): void {
    const { context } = this.leader;
    if (this.#announcedAt !== undefined) context.shared?.(LinkDelays).setOutgoing(this.#delayKey, 0, context.now());
    this.#announcedAt = undefined;
  }
}
