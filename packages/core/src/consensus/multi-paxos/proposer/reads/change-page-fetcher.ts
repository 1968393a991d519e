import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Role } from '../../../../actor/role.js';
import { concatBytes } from '../../../../encoding/concat-bytes.js';
import type { ChangeFeedCursor } from '../../messages/cursors.js';
import { Kind } from '../../messages/kinds.js';
import { PROBE_OFFSET } from '../../messages/watches.js';
import type { ChangeFeedTimer, ChangePageChunk, ChangePageRead, MultiPaxosMessage, ReadChanges } from '../../messages.js';
import { LossDetector } from '../../shared/loss-detector.js';
import { withoutDownNodes } from '../../shared/peer-liveness.js';
import { LONG_POLL_TIMEOUT_MS } from '../../shared/report-intervals.js';
import type { Placement } from '../../shared/role-placement.js';

/** Time in ms without a reply from any learner after which a read fails. */
const READ_TIMEOUT_MS = 30_000;
/** Time in ms without a reply after which learners are also probed. One that disputes a write withholds pages, but is not down. */
const PROBE_AFTER_MS = READ_TIMEOUT_MS / 2;
/** Time in ms after which a read fails although learners answer its probes. */
const MAX_READ_MS = 300_000;

interface PageRequest {
  readonly id: number;
  readonly reading: ChangeFeedCursor;
  readonly slot: number;
  readonly startedAt: number;
  parts: readonly Uint8Array[];
  /** Number of bytes of the change-feed page received so far, which is the offset of its next part. */
  at: number;
  /** The node whose learner is being asked for the page. */
  donor: string;
  askedAt: number;
  /** When the request began, or a learner that may have the changes last answered a probe. */
  silentSince: number;
  /** The learners that no longer store the requested changes. */
  readonly evicted: Set<string>;
  /** The learners that did not reply to this request in time. */
  readonly silent: Set<string>;
}

/**
 * Fetches change-feed pages for the clients on a proposer's node: from the local learner if there is one, otherwise from any learner that
 * still has them.
 */
export class ChangePageFetcher implements Role<ReadChanges | ChangePageChunk | ChangeFeedTimer> {
  readonly #requests = new Map<number, PageRequest>();
  /**
   * For each change-feed reader, the id by which learners know it, and the learner to ask next. A weak map, so that the entry is freed even
   * if a reader's closing message is dropped because this node is overloaded.
   */
  readonly #readers = new WeakMap<ChangeFeedCursor, { readonly id: number; donor: string | undefined }>();
  readonly #lossDetector = new LossDetector();
  #isTimerRunning = false;

  /** `retryMs` is the time in ms within which a learner that has changes to send should answer a page request. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly placement: Pick<Placement, 'learners'>,
    private readonly retryMs: number,
  ) {}

  readChanges({ reading, slot }: ReadChanges): void {
    let reader = this.#readers.get(reading);
    if (slot === undefined) {
      if (reader !== undefined) this.#requests.delete(reader.id);
      this.#readers.delete(reading);
      return;
    }
    if (reader === undefined) this.#readers.set(reading, (reader = { id: this.context.random.uint32(), donor: undefined }));
    const startedAt = this.context.now();
    const { id } = reader;
    const request: PageRequest = {
      ...{ id, reading, slot, startedAt, parts: [], at: 0, donor: '', askedAt: startedAt, silentSince: startedAt },
      ...{ evicted: new Set<string>(), silent: new Set<string>() },
    };
    this.#requests.set(id, request);
    this.#requestFromAny(request, reader.donor);
  }

  [Kind.changePageChunk]({ reader, slot, at, size, first, next, end, bytes }: ChangePageChunk, { node }: Address): void {
    const request = this.#requests.get(reader);
    if (request !== undefined && at === PROBE_OFFSET) request.silentSince = this.context.now();
    if (request?.slot !== slot || request.donor !== node || request.at !== at) return;
    if (first > slot) {
      request.evicted.add(node);
      return this.#requestFromAny(request);
    }
    if (bytes.length > 0) this.#lossDetector.onResponse(request.askedAt, this.context.now());
    request.parts = [...request.parts, bytes];
    request.at += bytes.length;
    if (request.at < size) return this.#sendRequest(request, node);
    // After an empty page from a remote learner, try another: that one may be cut off and lagging.
    const isUseful = next > slot || node === this.context.self.node;
    const readerState = this.#readers.get(request.reading);
    if (readerState !== undefined) readerState.donor = isUseful ? node : this.#nextLearner(node);
    this.#finish(request, { next, end, bytes: concatBytes(request.parts) });
  }

  [Kind.changeFeedTimer](): void {
    this.#isTimerRunning = false;
    const now = this.context.now();
    for (const request of this.#requests.values()) {
      if (!this.#lossDetector.isLost(request.askedAt, LONG_POLL_TIMEOUT_MS + 2 * this.retryMs, now)) continue;
      if (now >= Math.min(request.silentSince + READ_TIMEOUT_MS, request.startedAt + MAX_READ_MS)) {
        this.#finish(request, request.evicted.size > 0 ? 'forgotten' : 'silent');
        continue;
      }
      request.silent.add(request.donor);
      if (now >= request.silentSince + PROBE_AFTER_MS) this.#probe(request);
      this.#requestFromAny(request);
    }
    this.#armTimer();
  }

  #requestFromAny(request: PageRequest, first = this.context.self.node): void {
    const { evicted, silent } = request;
    const { learners } = this.placement;
    const left = learners.filter((node) => !evicted.has(node) && !silent.has(node));
    const possible = learners.filter((node) => !evicted.has(node));
    // A silent learner may have the changes, so a reader that cannot take the state in their place waits for it.
    const isWorthWaiting = possible.length > 0 && !request.reading.acceptsStates;
    if (left.length === 0 && evicted.size > 0 && !isWorthWaiting) return this.#finish(request, 'forgotten');
    if (left.length === 0) silent.clear();
    const candidates = withoutDownNodes(this.context, left.length === 0 ? possible : left);
    const preferred = candidates.includes(first) ? first : candidates[request.id % candidates.length];
    request.parts = [];
    request.at = 0;
    if (preferred !== undefined) this.#sendRequest(request, preferred);
    this.#armTimer();
  }

  #sendRequest(request: PageRequest, donor: string): void {
    request.donor = donor;
    request.askedAt = this.context.now();
    const { id: reader, slot, at } = request;
    this.effects.send(this.context.address('learner', donor), { kind: Kind.changePageRequest, reader, slot, at });
  }

  #probe({ id: reader, slot, evicted }: PageRequest): void {
    for (const node of this.placement.learners)
      if (!evicted.has(node))
        this.effects.send(this.context.address('learner', node), { kind: Kind.changePageRequest, reader, slot, at: PROBE_OFFSET });
  }

  #nextLearner(node: string): string | undefined {
    const { learners } = this.placement;
    return learners[(learners.indexOf(node) + 1) % learners.length];
  }

  #finish(request: PageRequest, found: ChangePageRead['found']): void {
    this.#requests.delete(request.id);
    this.effects.send(this.context.address('client'), { kind: Kind.changePageRead, reading: request.reading, found });
  }

  #armTimer(): void {
    if (this.#isTimerRunning || this.#requests.size === 0) return;
    this.#isTimerRunning = true;
    this.effects.startTimer('follow', LONG_POLL_TIMEOUT_MS, { kind: Kind.changeFeedTimer });
  }
}
